package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/config"
)

// mode is empty for a sink of raw records.
func (s checkedSink) mode() string {
	switch {
	case !s.typed():
		return ""
	case s.plugin.caps.Upserts:
		return "upsert"
	}
	return "append"
}

func (s checkedSink) upserts() bool { return s.mode() == "upsert" }

func (s checkedSink) keepsRefused() bool {
	return !s.IsTrail() && (s.typed() && s.plugin.caps.KeepsRefused || s.plugin.caps.RefusedIn != "")
}

// tableLine says in a few words what a typed sink makes of records.
func tableLine(p *checkedPipeline, s checkedSink) string {
	if !s.getsRows() {
		return ""
	}
	what, key := count(len(p.Contracts), "contract"), "key"
	if c := p.Contracts[0]; len(p.Contracts) == 1 {
		what, key = fmt.Sprintf("contract %q", c.Name), cmp.Or(strings.Join(c.PrimaryKey, ", "), key)
	}
	if s.upserts() {
		what += " by " + key
	}
	if s.keepsRefused() {
		what += "; keeps refused records"
	}
	return s.mode() + "s " + what
}

// openOrder names the contracts whose upserts no event time decides.
func openOrder(p *checkedPipeline) (names []string) {
	for _, c := range p.Contracts {
		if c.EventTime == "" && slices.ContainsFunc(p.sinks, checkedSink.upserts) {
			names = append(names, fmt.Sprintf("%q", c.Name))
		}
	}
	return names
}

func tableGuarantee(p *checkedPipeline) (out []string) {
	for _, s := range p.sinks {
		if s.IsTrail() {
			out = append(out, trailText(p, s))
		} else if s.typed() {
			out = append(out, modeText(s))
		}
	}
	if open := openOrder(p); len(open) > 0 {
		out = append(out, fmt.Sprintf("If one key of %s comes in several streams, as after partitions were added, its order is undefined: the records' timestamps decide. Set event_time to let a column decide.", strings.Join(open, " or ")))
	}
	return out
}

func modeText(s checkedSink) string {
	if s.upserts() {
		return fmt.Sprintf("%q upserts: it takes each stream in order and keeps the last row of each key. A tombstone or a filtered row deletes its key.", s.Name)
	}
	return fmt.Sprintf("%q appends: every record becomes a row, or is refused or filtered. Tombstones count as filtered.", s.Name)
}

// refusedWait is the plan's cell for a gating sink that keeps refused records.
func refusedWait(p *checkedPipeline) string {
	if p.MaxRefusedPercent >= 100 || !p.gate().typed() {
		return "none"
	}
	return fmt.Sprintf("halts above %g %%", p.MaxRefusedPercent)
}

// keptRefused says where a sink's refused records go, and when they are too many.
func keptRefused(p *checkedPipeline, s checkedSink) string {
	text := fmt.Sprintf("%q keeps the record with its reason beside the table, as durably as a row, and goes on. twg refused lists and retries such records.", s.Name)
	if place := s.plugin.caps.RefusedIn; place != "" {
		text = fmt.Sprintf("%q keeps the record with its reason in %s, as durably as a row, and goes on. twg refused cannot read it there.", s.Name, place)
	}
	switch {
	case p.MaxRefusedPercent >= 100 || !s.typed() || p.Role == config.RoleRecovery:
		return text
	case s.Gates():
		return text + fmt.Sprintf(" More than %g %% of 1,000 or more (max_refused_percent) halt the pipeline until twg run --accept-refused.", p.MaxRefusedPercent)
	}
	return text + fmt.Sprintf(" More than %g %% of 1,000 or more (max_refused_percent) raise an alarm.", p.MaxRefusedPercent)
}

// conversionBytes is what the host holds to make rows for one process of a typed sink.
const conversionBytes = 32 << 20

func typedBytes(p *checkedPipeline) (n int64) {
	for _, process := range pluginProcesses(p) {
		if slices.ContainsFunc(p.sinks, func(s checkedSink) bool { return s.Name == process.Name && s.typed() }) {
			n += conversionBytes
		}
	}
	return n
}
