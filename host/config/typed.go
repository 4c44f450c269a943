package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

func typed(caps *sdk.Capabilities) bool { return caps != nil && caps.Typed() }

// tables checks a pipeline's contracts against its source and sinks.
func (c *roleCheck) tables(source *sdk.Capabilities, sinks []*sdk.Capabilities) {
	if c.p.RoutesInDoubt() {
		return
	}
	c.delimiters()
	for i, caps := range sinks {
		if typed(caps) && !c.p.Sinks[i].IsTrail() {
			c.typedSink(c.p.Sinks[i], caps)
		}
	}
	switch {
	case len(c.p.Contracts) == 0:
	case slices.ContainsFunc(sinks, typed):
		c.topicsWithoutContract(source)
	case len(sinks) > 0 && !slices.Contains(sinks, nil):
		c.warn(c.firstRoute(), "contract", "Contract that no sink uses",
			`Every sink of this pipeline stores raw records. For a typed table, set mode in a sink's config block: mode = "append".`)
	}
}

func (c *roleCheck) typedSink(s *Sink, caps *sdk.Capabilities) {
	if len(c.p.Contracts) == 0 && s.Role != SinkPrimaryRaw {
		c.problem(s.place, "", "Typed sink without a contract", fmt.Sprintf(
			`Sink %q writes a typed table, and nothing says what its columns are. Write contract = "NAME" in the pipeline or in a topic block; twg contract infer prints a first contract.`, s.Name))
	}
	if caps.Upserts && !s.Gates() && (!caps.OwnCoverage || !caps.Durable) {
		c.problem(s.place, "role", "This secondary cannot upsert", fmt.Sprintf(
			"Sink %q must get each stream in order, so it has to know for certain what it holds: it needs the capabilities durable and own_coverage. Let it append, or choose another sink.", s.Name))
	}
	if caps.Upserts && s.Gates() && !caps.OffsetStore {
		c.problem(s.place, "", "This sink cannot upsert while it gates", fmt.Sprintf(
			"Sink %q must get each stream in order, and without the capability offset_store it cannot be told where a stream begins. Let it append, or choose another sink.", s.Name))
	}
	for _, used := range c.p.Contracts {
		if k := c.p.file.Contract(used.Name); caps.Upserts && !k.doubtful && len(used.PrimaryKey) == 0 {
			c.problem(k.place, "", "Upsert without a primary key", fmt.Sprintf(
				`Sink %q of pipeline %q keeps one row for each key. Write primary_key = ["COLUMN"] in this contract, or let the sink append.`, s.Name, c.p.Name))
		}
	}
}

func (c *roleCheck) topicsWithoutContract(source *sdk.Capabilities) {
	if source == nil || c.p.Source == nil || len(c.p.Routes.Default) > 0 {
		return
	}
	if len(source.Topics) == 0 {
		c.warn(c.p.Source.place, "", "Topics may come without a contract",
			`The source finds its topics as it runs, and all records of one without a topic block would be refused. Write contract = "NAME" in the pipeline block for those.`)
	}
	for _, topic := range source.Topics {
		if len(c.p.Routes.Topics[topic]) == 0 {
			c.problem(c.p.Source.place, "", "Topic without a contract", fmt.Sprintf(
				`All records of %q would be refused. Write topic %[1]q { contract = "NAME" }, or contract = "NAME" in the pipeline block.`, topic))
		}
	}
}

// firstRoute is a block that names a contract.
func (c *roleCheck) firstRoute() place {
	if len(c.p.Routes.Default) > 0 {
		return c.p.place
	}
	return c.p.topicPlaces[slices.Min(slices.Collect(maps.Keys(c.p.Routes.Topics)))]
}

func (c *roleCheck) warn(at place, attr, summary, detail string) {
	c.diags = append(c.diags, at.doc.warningAt(at.at(attr), summary, detail))
}
