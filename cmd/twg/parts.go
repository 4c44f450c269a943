package main

import (
	"slices"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/schemas"
)

// checkedPipeline is a pipeline with what its plugins say about it.
type checkedPipeline struct {
	*config.Pipeline
	// source is nil for a host that never touches it.
	source *checkedPlugin
	sinks  []checkedSink
	// contracts is nil for a pipeline without any.
	contracts *schemas.Loaded
}

// checkedSink is a sink block with its plugin.
type checkedSink struct {
	*config.Sink
	plugin *checkedPlugin
}

// typed is false for a sink whose plugin was not asked.
func (s checkedSink) typed() bool { return s.plugin != nil && s.plugin.caps.Typed() }

func (p *checkedPipeline) hasTypedSink() bool { return slices.ContainsFunc(p.sinks, p.converts) }

// converts reports that records go through the contracts for s.
func (p *checkedPipeline) converts(s checkedSink) bool {
	return s.typed() && (s.Gates() || p.Follows(s.Sink))
}

// gate is the sink on whose word positions are committed.
func (p *checkedPipeline) gate() checkedSink {
	return p.sinks[slices.IndexFunc(p.sinks, func(s checkedSink) bool { return s.Gates() })]
}

func (p *checkedPipeline) secondaries() []checkedSink {
	var out []checkedSink
	for _, s := range p.sinks {
		if p.Follows(s.Sink) {
			out = append(out, s)
		}
	}
	return out
}

// parts says which plugins of a pipeline a command has to ask: those of its
// sinks, and with nil the source's.
type parts func(*config.Pipeline, *config.Sink) bool

// everyPart leaves out only the source of a host that never touches it.
func everyPart(p *config.Pipeline, s *config.Sink) bool {
	return s != nil || p.Role != config.RoleRecovery
}

// rebuilds reports that this host does the recovery of a secondary.
func (p *checkedPipeline) rebuilds(sink string) bool {
	return p.Role != config.RoleIngest && !p.skips(sink)
}

func (p *checkedPipeline) skips(sink string) bool {
	return slices.ContainsFunc(p.Sinks, func(s *config.Sink) bool { return s.Name == sink && p.Skips(s) })
}
