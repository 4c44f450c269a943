package config

import (
	"fmt"
	"slices"

	"github.com/hashicorp/hcl/v2/hclsyntax"

	"github.com/twg-io/twg/sdk"
)

func (d *decoder) pipeline(c *Config, b *hclsyntax.Block) *Pipeline {
	p := &Pipeline{Name: d.labels(b, "name")[0], file: c, Topics: map[string]sdk.Granularity{}, topicPlaces: map[string]place{}}
	p.place = place{doc: d.doc, def: b.DefRange()}
	d.doc.pipelines = append(d.doc.pipelines, b.Range())
	p.attrs = decodeAttributes(d, b.Body, "in a pipeline block", pipelineAttributes, p, nil)
	p.Routes.Default, p.Routes.Topics = d.route(p, b.Body, p.Routes.Default), map[string][]string{}
	for _, inner := range b.Body.Blocks {
		switch inner.Type {
		case "source":
			d.addSource(p, inner)
		case "sink":
			d.addSink(p, inner)
		case "topic":
			d.addTopic(p, inner)
		case "recovery":
			d.addRecovery(p, inner)
		case "flow":
			d.addFlow(p, inner)
		default:
			d.unknownBlock(inner, "in a pipeline block", []string{"source", "sink", "topic", "recovery", "flow"})
		}
	}
	if p.Recovery.doc == nil { // no block: its defaults
		decodeAttributes(d, &hclsyntax.Body{}, "", recoveryAttributes, &p.Recovery, nil)
	}
	if p.Flow.doc == nil {
		decodeAttributes(d, &hclsyntax.Body{}, "", flowAttributes, &p.Flow, nil)
	}
	d.topology(p)
	return p
}

func (d *decoder) addSource(p *Pipeline, b *hclsyntax.Block) {
	s := &Source{Plugin: d.labels(b, "plugin")[0]}
	s.place = place{doc: d.doc, def: b.DefRange()}
	s.attrs = decodeAttributes(d, b.Body, "in a source block", sourceAttributes, s, inConfig(b))
	if s.Plugin == "" {
		d.doc.doubt("source", b.DefRange())
	}
	s.Settings = d.settings(b)
	if p.Source != nil {
		d.problem(b.DefRange(), "Second source", "A pipeline has one source. Write a second pipeline block in the same file for the other.")
		return
	}
	p.Source = s
}

func (d *decoder) addSink(p *Pipeline, b *hclsyntax.Block) {
	l := d.labels(b, "plugin", "name")
	s := &Sink{Plugin: l[0], Name: l[1]}
	s.place = place{doc: d.doc, def: b.DefRange()}
	s.attrs = decodeAttributes(d, b.Body, "in a sink block", sinkAttributes, s, inConfig(b))
	s.Settings = d.settings(b)
	if s.Name != "" && slices.ContainsFunc(p.Sinks, func(o *Sink) bool { return o.Name == s.Name }) {
		d.problem(b.DefRange(), "Sink name used twice", "Give each sink of a pipeline its own name: coverage is kept under it.")
	}
	p.Sinks = append(p.Sinks, s)
}

func (d *decoder) addTopic(p *Pipeline, b *hclsyntax.Block) {
	name, t := d.labels(b, "topic")[0], topic{granularity: p.Granularity}
	at := decodeBlock(d, b, topicAttributes, &t)
	if _, twice := p.Topics[name]; twice {
		d.problem(b.DefRange(), "Topic named twice", "Put all settings for a topic into one block.")
	}
	if found := d.route(p, b.Body, t.contracts); len(found) > 0 {
		p.Routes.Topics[name] = found
	}
	p.Topics[name], p.topicPlaces[name] = t.granularity, at.place
}

func (d *decoder) addRecovery(p *Pipeline, b *hclsyntax.Block) {
	d.labels(b)
	if p.Recovery.doc != nil {
		d.problem(b.DefRange(), "Second recovery block", "Put all recovery settings into one block.")
		return
	}
	p.Recovery.place = place{doc: d.doc, def: b.DefRange()}
	p.Recovery.attrs = decodeAttributes(d, b.Body, "in a recovery block", recoveryAttributes, &p.Recovery, nil)
	for _, inner := range b.Body.Blocks {
		d.unknownBlock(inner, "in a recovery block", nil)
	}
}

// inConfig explains an attribute that was probably meant for the plugin.
func inConfig(b *hclsyntax.Block) func(string) string {
	return func(name string) string {
		if b.Type == "sink" && closest(name, namesOf(sinkAttributes)) != "" || slices.Contains(namesOf(pipelineAttributes), name) {
			return ""
		}
		return "The plugin's own settings belong inside config { ... }."
	}
}

// settings takes a block's config block.
func (d *decoder) settings(b *hclsyntax.Block) *Settings {
	s := &Settings{doc: d.doc, ctx: d.context(), def: b.DefRange(), body: &hclsyntax.Body{}, outer: b}
	seen := false
	for _, inner := range b.Body.Blocks {
		switch {
		case inner.Type != "config":
			d.unknownBlock(inner, fmt.Sprintf("in a %s block", b.Type), []string{"config"})
		case seen:
			d.problem(inner.TypeRange, "Second config block", "Put all settings of the plugin into one config block.")
		default:
			seen = true
			d.labels(inner)
			s.body, s.def = inner.Body, inner.TypeRange
		}
	}
	return s
}
