package config

import (
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// OnReject is what happens to a record that would be stored nowhere.
type OnReject string

const (
	// OnRejectHalt halts the pipeline, which names the record.
	OnRejectHalt OnReject = "halt"
	// OnRejectHold writes it to the audit sink, for which its position waits.
	OnRejectHold OnReject = "hold"
)

// QuarantineMode says whether hosts rebuild what a quarantine has missed.
type QuarantineMode string

const (
	QuarantineRehydrate QuarantineMode = "rehydrate"
	QuarantineSkip      QuarantineMode = "skip"
)

// IsTrail reports that the sink gets what became of records instead of their rows.
func (s *Sink) IsTrail() bool { return s.Role == SinkQuarantine || s.Role == SinkAudit }

// SinkWith returns the first sink that has a role, or nil.
func (p *Pipeline) SinkWith(role SinkRole) *Sink {
	if i := slices.IndexFunc(p.Sinks, func(s *Sink) bool { return s.Role == role }); i >= 0 {
		return p.Sinks[i]
	}
	return nil
}

// Follows reports that s is fed from the primary-raw sink. An audit sink without that, or
// without contracts, only Holds.
func (p *Pipeline) Follows(s *Sink) bool {
	return !s.Gates() && (s.Role != SinkAudit || p.SinkWith(SinkPrimaryRaw) != nil && len(p.Contracts) > 0)
}

// Holds reports that this host gives s the records that the gating sink does not take.
func (p *Pipeline) Holds(s *Sink) bool {
	return s.Role == SinkAudit && p.OnReject != OnRejectHalt && p.Role != RoleRecovery
}

// Skips reports that hosts do not rebuild s.
func (p *Pipeline) Skips(s *Sink) bool {
	return s.Role == SinkQuarantine && p.Recovery.Quarantine == QuarantineSkip
}

func (d *decoder) checkTrails(p *Pipeline) {
	for _, s := range p.Sinks {
		if s.IsTrail() {
			d.checkTrail(p, s)
		}
	}
	if p.OnReject == OnRejectHold && p.SinkWith(SinkAudit) == nil {
		d.problem(p.at("on_reject"), "Nothing to hold records in", `Add a sink with role = "audit", or take on_reject away.`)
	}
	if p.Recovery.has("quarantine") && p.SinkWith(SinkQuarantine) == nil {
		d.problem(p.Recovery.at("quarantine"), "No quarantine", `Add a sink with role = "quarantine", or take this away.`)
	}
}

func (d *decoder) checkTrail(p *Pipeline, s *Sink) {
	switch first := p.SinkWith(s.Role); {
	case first != s:
		d.problem(s.at("role"), "Role used twice", fmt.Sprintf("Sink %q has this role already. Take one of the two out.", first.Name))
	case p.Role == RoleRecovery && p.Skips(s) && len(p.Secondaries()) == 1:
		d.problem(p.at("role"), "Recovery without a secondary", `This host would rebuild nothing. Take quarantine = "skip" away.`)
	case len(p.Contracts) == 0 && !p.RoutesInDoubt() && (s.Role == SinkQuarantine || p.OnReject == OnRejectHalt):
		d.problem(s.at("role"), "Nothing is refused without a contract", `Write contract = "NAME" in the pipeline or in a topic block, or take this sink out.`)
	case s.Role == SinkAudit && p.SinkWith(SinkPrimaryRaw) == nil && p.OnReject != OnRejectHold:
		d.problem(s.at("role"), "Audit trail without primary-raw", fmt.Sprintf(
			`Sink %q could not be rebuilt. Give a raw sink role = "primary-raw", or write on_reject = "hold" in the pipeline block: batches with refused records then wait for this sink too.`, s.Name))
	}
}

// trail checks the plugin of a quarantine or an audit trail.
func (c *roleCheck) trail(s *Sink, caps *sdk.Capabilities) {
	switch {
	case !caps.Typed() || caps.Upserts:
		c.problem(s.place, "role", "This role needs a table to append to", fmt.Sprintf(`Write mode = "append" in the config block of sink %q, or choose a plugin that takes tables.`, s.Name))
	case s.Role == SinkAudit && !caps.Durable:
		c.problem(s.place, "role", "An audit trail needs the capability durable", fmt.Sprintf(
			"With these settings %q does not confirm that rows are on stable storage. Choose another sink, or settings with which it is durable.", s.Plugin))
	default:
		c.secondary(s, caps)
	}
}
