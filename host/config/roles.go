package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// CheckRoles checks that each plugin, as configured, has the capabilities that its
// role needs. Checks are skipped for a plugin whose capabilities are nil. sinks has
// one entry for each of p.Sinks.
func CheckRoles(p *Pipeline, source *sdk.Capabilities, sinks []*sdk.Capabilities) Diagnostics {
	c := roleCheck{p: p}
	for i, s := range p.Sinks {
		switch {
		case i >= len(sinks) || sinks[i] == nil:
		case s.Gates():
			c.gate(s, sinks[i])
			c.seek(s, sinks[i])
			c.checkResumable(source, s, sinks[i])
		case s.IsTrail():
			c.trail(s, sinks[i])
		default:
			c.secondary(s, sinks[i])
		}
	}
	if p.Source != nil && source != nil {
		c.divergence(source)
		c.topics(source)
	}
	c.targets(sinks)
	c.tables(source, sinks)
	return c.diags
}

type roleCheck struct {
	p     *Pipeline
	diags Diagnostics
}

func (c *roleCheck) problem(at place, attr, summary, detail string) {
	c.diags = append(c.diags, at.doc.errorAt(at.at(attr), summary, detail))
}

// gate checks the gating sink, which must be durable because positions are committed
// on its receipts.
func (c *roleCheck) gate(s *Sink, caps *sdk.Capabilities) {
	switch {
	case !caps.Durable && s.Role == SinkPrimaryRaw:
		c.problem(s.place, "role", "primary-raw needs the capability durable",
			fmt.Sprintf("Sink %q: with these settings %q does not confirm that records are on stable storage. Choose another sink, or settings with which it is durable.", s.Name, s.Plugin))
	case !caps.Durable:
		c.problem(s.place, "durable", "The gating sink lacks the capability durable",
			fmt.Sprintf("Positions are committed on the word of sink %q, and with these settings %q does not confirm that records are on stable storage. Choose another sink, or settings with which it is durable.", s.Name, s.Plugin))
	}
	if s.Role == SinkPrimaryRaw {
		c.raw(s, caps)
	}
	if !slices.Contains(caps.Shapes, sdk.ShapeRaw) && !caps.Typed() {
		c.problem(s.place, "", "The gating sink lacks the shape raw",
			fmt.Sprintf("Sink %q is given records as they came, and %q takes neither those nor typed rows. Choose a sink that takes raw records.", s.Name, s.Plugin))
	}
	c.gateSize(s, caps)
}

// raw checks that the secondaries can be rebuilt from the primary-raw sink.
func (c *roleCheck) raw(s *Sink, caps *sdk.Capabilities) {
	if caps.Typed() {
		c.problem(s.place, "role", "A typed sink cannot be primary-raw",
			fmt.Sprintf(`Other sinks are rebuilt from raw records, and sink %q keeps only rows. Make it a secondary of a raw sink, or the pipeline's only sink, without a role.`, s.Name))
		return
	}
	if !caps.Replayable {
		c.problem(s.place, "role", "primary-raw needs the capability replayable",
			fmt.Sprintf("Other sinks are rebuilt from sink %q, and %q cannot be read back. Choose another sink, or take the role away: as the only sink it needs none.", s.Name, s.Plugin))
	}
	if caps.NoWindows && len(c.p.Secondaries()) > 0 {
		c.problem(s.place, "role", "primary-raw needs the capability windows",
			fmt.Sprintf("Sink %q must keep track of what is being rebuilt from it, and %q cannot. Choose another sink, or take the secondary sinks away.", s.Name, s.Plugin))
	}
	if !caps.OffsetStore && len(c.p.Secondaries()) > 0 {
		c.problem(s.place, "role", "primary-raw needs the capability offset_store",
			fmt.Sprintf("Sink %q must also keep what each secondary sink holds, and %q cannot. Choose another sink, or take the secondary sinks away.", s.Name, s.Plugin))
	}
}

// gateSize compares with attributes' defaults too, so it is only a warning
// unless the file says so.
func (c *roleCheck) gateSize(s *Sink, caps *sdk.Capabilities) {
	if !c.tooSmall(caps) {
		return
	}
	detail := fmt.Sprintf("Sink %q takes at most %d bytes at once; a larger record halts the pipeline. Write max_record_bytes = %d.", s.Name, caps.MaxBatchBytes, caps.MaxBatchBytes)
	if _, said := c.p.attrs["max_record_bytes"]; said {
		c.problem(c.p.place, "max_record_bytes", sizeSummary, detail)
		return
	}
	c.diags = append(c.diags, s.doc.warningAt(s.def, sizeSummary, detail))
}

const sizeSummary = "max_record_bytes exceeds what the sink takes"

func (c *roleCheck) tooSmall(caps *sdk.Capabilities) bool {
	return caps.MaxBatchBytes > 0 && c.p.MaxRecordBytes > caps.MaxBatchBytes
}

// topics warns of a block about a topic that will not be read. A source that
// names no topic may find one of that name later.
func (c *roleCheck) topics(caps *sdk.Capabilities) {
	for _, name := range slices.Sorted(maps.Keys(c.p.topicPlaces)) {
		if at := c.p.topicPlaces[name]; len(caps.Topics) > 0 && !slices.Contains(caps.Topics, name) {
			c.diags = append(c.diags, at.doc.warningAt(at.def, "Block about a topic that is not read",
				fmt.Sprintf("With these settings the source reads no topic %q, and the block has no effect. %s", name, topicMeant(name, caps.Topics))))
		}
	}
}

// topicMeant does not list the topics: there may be hundreds.
func topicMeant(name string, topics []string) string {
	if closest(name, topics) != "" {
		return didYouMean(name, topics)
	}
	return "Take it out, or have the source read the topic."
}

// divergence rejects an on_divergence policy that the source does not support.
func (c *roleCheck) divergence(caps *sdk.Capabilities) {
	if c.p.OnDivergence == OnDivergenceNewIncarnation && !caps.Renames {
		c.problem(c.p.place, "on_divergence", "The source lacks the capability renames",
			fmt.Sprintf("To read a log on as another stream after it was cut, the source has to call it by another name, and %q cannot. Take on_divergence away: the pipeline then halts.", c.p.Source.Plugin))
	}
}

func (c *roleCheck) seek(s *Sink, caps *sdk.Capabilities) {
	if c.p.OnSeek == OnSeekIgnore && !caps.OffsetStore {
		c.problem(c.p.place, "on_seek", "The gating sink lacks the capability offset_store",
			fmt.Sprintf("Sink %q keeps no positions, so twg has only those of the source to go by. Remove on_seek, or choose another sink.", s.Name))
	}
}

// checkResumable checks that the pipeline can resume after a crash: the source must be able
// to reread unless loss is accepted, and its server or the gating sink must store
// the position.
func (c *roleCheck) checkResumable(source *sdk.Capabilities, gate *Sink, caps *sdk.Capabilities) {
	if c.p.Source == nil || source == nil {
		return
	}
	name := c.p.Source.Plugin
	if source.Origin == sdk.OriginNonReplayable && !slices.Contains(c.p.AcceptLoss, name) {
		c.problem(c.p.Source.place, "", "The source is not replayable",
			fmt.Sprintf("What %q has delivered cannot be read again: a crash before the receipt of sink %q loses it. If that is acceptable, write accept_loss = [%q] in the pipeline block; else choose a source that is replayable or resumable.", name, gate.Name, name))
	}
	if source.Position == sdk.PositionStore && !caps.OffsetStore {
		c.problem(gate.place, "", "The gating sink lacks the capability offset_store",
			fmt.Sprintf("With these settings no server keeps the position of %q, so sink %q must keep it, and %q cannot. Choose a sink with an offset store, or settings with which the source's server keeps the position (for Kafka: a consumer group).", name, gate.Name, gate.Plugin))
	}
}
