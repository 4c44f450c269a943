package config

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// topology checks what can be said about a pipeline's parts without asking
// the plugins.
func (d *decoder) topology(p *Pipeline) {
	if p.Source == nil && p.Role != RoleRecovery {
		d.problem(p.def, "No source", `A pipeline needs one block source "plugin" { config { ... } }.`)
	}
	if len(p.Sinks) == 0 {
		d.problem(p.def, NoSink, `A pipeline needs a block sink "plugin" "name" { config { ... } }.`)
	}
	if p.Source != nil {
		d.acceptLoss(p)
	}
	d.checkOneGate(p)
	d.checkRecovery(p)
	d.checkTrails(p)
	for _, s := range p.Sinks {
		d.checkDurable(s)
		d.checkLane(s)
	}
}

func (d *decoder) acceptLoss(p *Pipeline) {
	for _, name := range p.AcceptLoss {
		if name != p.Source.Plugin {
			d.doc.doubt("accept_loss", p.def)
			d.problem(p.at("accept_loss"), "Unknown source in accept_loss",
				fmt.Sprintf("It names source plugins whose records may be lost. This pipeline's source is %q: write accept_loss = [%[1]q], or take it away.", p.Source.Plugin))
		}
	}
}

// checkOneGate checks that exactly one sink gates, so that commits depend on one sink's
// receipts, and that secondaries have a sink to be rebuilt from.
func (d *decoder) checkOneGate(p *Pipeline) {
	raw := slices.IndexFunc(p.Sinks, func(s *Sink) bool { return s.Role == SinkPrimaryRaw })
	if others := p.Secondaries(); raw < 0 && len(others) > 0 {
		d.problem(others[0].at("role"), "Secondary without primary-raw",
			fmt.Sprintf(`Sink %q may fall behind only because a primary-raw sink holds every record. Give another sink role = "primary-raw", or take this role away.`, others[0].Name))
	}
	gate, advice := p.Gate(), `Give that one role = "primary-raw" and this one`
	if raw >= 0 {
		gate, advice = p.Sinks[raw], "Give this one"
	}
	for _, s := range p.Sinks {
		if s.Gates() && s != gate {
			d.doc.doubt(oneGate, s.def)
			d.problem(s.def, "Second gating sink",
				fmt.Sprintf(`The source's position waits for one sink, and %q gates already. %s role = "secondary", or write a second pipeline for this one, with a source block of its own (for Kafka: another group).`, gate.Name, advice))
		}
	}
}

// checkRecovery checks that a pipeline that configures recovery has something to rebuild.
func (d *decoder) checkRecovery(p *Pipeline) {
	if len(p.Secondaries()) > 0 {
		return
	}
	if p.Role == RoleRecovery {
		d.problem(p.at("role"), "Recovery without a secondary",
			`This host would only rebuild secondary sinks, and there is none. Write role = "both", or add a sink with role = "secondary".`)
	}
	if p.Recovery.doc != nil {
		d.problem(p.Recovery.def, "Recovery without a secondary",
			`It is about secondary sinks, and there is none. Take the block out, or add a sink with role = "secondary".`)
	}
}

// checkDurable checks a sink's durable attribute: commits are safe only if the gating
// sink is durable.
func (d *decoder) checkDurable(s *Sink) {
	switch {
	case s.Role == SinkPrimaryRaw && (s.Durable == nil || !*s.Durable):
		d.problem(s.at("durable"), "primary-raw needs durable = true",
			fmt.Sprintf("Sink %q gates: positions are committed on its word alone. Write durable = true.", s.Name))
	case s.Role == SinkOnly && s.Durable != nil && !*s.Durable:
		d.problem(s.at("durable"), "The gating sink must be durable",
			fmt.Sprintf("Sink %q gates: positions are committed on its word alone. Take durable = false away.", s.Name))
	}
}

// reservedLanes are names for raw and for the sinks with these roles.
var reservedLanes = []string{sdk.LaneRaw, "quarantine", "audit"}

// checkLane checks what only a secondary has: a lane of its own.
func (d *decoder) checkLane(s *Sink) {
	if !s.Gates() {
		if slices.Contains(reservedLanes, s.Name) && s.Name != string(s.Role) {
			d.problem(s.def, "Reserved name",
				fmt.Sprintf("A secondary's coverage is kept under its name, and %q is kept for twg's own. Give the sink another name.", s.Name))
		}
		return
	}
	for _, name := range []string{"buffer", "attempts"} {
		if at, said := s.attrs[name]; said {
			d.problem(at, "Only a secondary has "+name,
				fmt.Sprintf("Sink %q gates: memory_budget bounds what waits for it, and it is retried indefinitely. Take %s away.", s.Name, name))
		}
	}
}
