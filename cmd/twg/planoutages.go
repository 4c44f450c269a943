package main

import (
	"fmt"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/sdk"
)

// outage is a row of the plan's table: which records are lost, what becomes of
// those that are sent again, and how long reading stands still.
type outage struct{ when, lost, again, wait string }

const (
	lostNothing  = "nothing"
	notSentAgain = "-"
	untilBack    = "until it is back"
)

func outages(p *checkedPipeline) []outage {
	if p.Role == config.RoleRecovery {
		return recoveryOutages(p)
	}
	out := append(sourceOutages(p), gateOutages(p)...)
	for _, s := range p.secondaries() {
		down, emptied := secondaryDown(s, "none; rebuilt later"), secondaryEmptied(s)
		if p.Skips(s.Sink) {
			down.wait = "none; skipped"
		}
		if out = append(out, down); !s.IsTrail() {
			out = append(out, emptied)
		}
	}
	if s, ok := p.holder(); ok && !p.Follows(s.Sink) {
		out = append(out, outage{fmt.Sprintf("%q down", s.Name), lostUnread(p), "MAYBE TWICE", "from the next refusal"})
	}
	return out
}

func sourceOutages(p *checkedPipeline) []outage {
	lost, again := lostNothing, duplicates(p.gate().plugin.caps, true)
	if p.source.caps.Origin == sdk.OriginNonReplayable {
		lost, again = "IN FLIGHT", notSentAgain
	}
	restart := rejoinOf(p.source).wait
	return []outage{
		{"host killed, power cut", lost, again, restart},
		{"source plugin killed", lost, again, restart},
		{"source unreachable", lostUnread(p), again, untilBack},
		recordsExpire(p),
	}
}

// lostUnread is what is lost while nothing is read.
func lostUnread(p *checkedPipeline) string {
	if p.source.caps.Origin == sdk.OriginNonReplayable {
		return "WHAT CAN'T WAIT"
	}
	return lostNothing
}

func recordsExpire(p *checkedPipeline) outage {
	o := outage{"records expire unread", "those", notSentAgain, "halts and names them"}
	if p.OnGap == config.OnGapContinue {
		o.wait = "none; an alarm"
	}
	return o
}

func gateOutages(p *checkedPipeline) []outage {
	name, again := p.gate().Name, duplicates(p.gate().plugin.caps, true)
	return []outage{
		{fmt.Sprintf("%q plugin killed", name), lostNothing, again, "restart"},
		{fmt.Sprintf("%q unreachable", name), lostUnread(p), again, untilBack},
		recordRefused(p),
	}
}

func recordRefused(p *checkedPipeline) outage {
	o := outage{fmt.Sprintf("%q refuses a record", p.gate().Name), lostNothing, notSentAgain, "halts until twg skip"}
	if p.gate().keepsRefused() {
		o.wait = refusedWait(p)
	} else if s, ok := p.holder(); ok {
		o.wait = fmt.Sprintf("until %q has it", s.Name)
	} else if p.source.caps.Origin == sdk.OriginNonReplayable {
		o.lost, o.wait = "IN FLIGHT", "halts and names it"
	}
	return o
}

// recoveryOutages are those of a host that only rebuilds; what waits there is
// the rebuilding.
func recoveryOutages(p *checkedPipeline) []outage {
	out := []outage{
		{"host killed, power cut", "as below", "as below", fmt.Sprintf("up to %s (lease_ttl)", p.Recovery.LeaseTTL)},
		{fmt.Sprintf("%q down", p.gate().Name), lostNothing, notSentAgain, untilBack},
	}
	for _, s := range p.secondaries() {
		out = append(out, secondaryDown(s, untilBack), secondaryEmptied(s))
	}
	return out
}

func secondaryDown(s checkedSink, wait string) outage {
	caps := s.plugin.caps
	o := outage{fmt.Sprintf("%q down", s.Name), lostNothing, duplicates(caps, false), wait}
	if !caps.Durable && !caps.DurableFlush {
		o.lost = "ITS LAST ROWS"
	}
	return o
}

func secondaryEmptied(s checkedSink) outage {
	when := fmt.Sprintf("%q emptied", s.Name)
	if !s.plugin.caps.OwnCoverage || s.typed() {
		return outage{when, "ITS ROWS", notSentAgain, "none; not noticed"}
	}
	return outage{when, lostNothing, duplicates(s.plugin.caps, false), "none; rebuilt later"}
}

// duplicates says what a sink makes of a record that it is sent twice. Only the
// gating sink's offset store keeps duplicates out.
func duplicates(sink sdk.Capabilities, gates bool) string {
	if sink.Idempotent || gates && sink.OffsetStore {
		return "stored once"
	}
	return "MAYBE TWICE"
}

// outageNotes are the conditions that do not fit into the table.
func outageNotes(p *checkedPipeline) []string {
	if p.Role == config.RoleRecovery {
		return sinkNotes(p)
	}
	var out []string
	if why := rejoinOf(p.source).why; why != "" {
		out = append(out, "* "+why)
	}
	if len(openOrder(p)) > 0 {
		out = append(out, "A key's order across streams is undefined; event_time would settle it.")
	}
	if p.source.caps.Origin == sdk.OriginResumable {
		out = append(out, "Senders must keep each record until it is durable, and send it again if asked.")
	}
	if p.Role == config.RoleIngest && len(p.secondaries()) > 0 {
		out = append(out, `This host rebuilds nothing: run another with role = "recovery" or "both".`)
	}
	return append(out, sinkNotes(p)...)
}
