package trail

import (
	"time"
	"unique"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// Cases are refused records by their ids.
type Cases map[[16]byte]Case

// Case is the first refusal of a record, and what has come of it. There may be millions.
type Case struct {
	Cause          unique.Handle[Cause]
	Position       int64
	RefusedAt      time.Time
	Held, Resolved bool
	changed        int64 // when the latest entry was recorded, in microseconds
}

// Cause is what many cases share.
type Cause struct {
	Stream            sdk.Stream
	Contract, Version string
	Reason            sdk.RefusalReason
	Rule              string
}

// Note takes entries in any order, and any number of times. The latest decides; that is one
// that is not recorded yet.
func (cs Cases) Note(e *Entry) {
	c, known := cs[e.ID]
	if !known || e.RefusedAt.Before(c.RefusedAt) {
		c.Cause, c.Position, c.RefusedAt = unique.Make(Cause{e.Stream, e.Contract, e.Version, e.Reason, e.Rule}), e.Record.Position, e.RefusedAt
	}
	if at := e.RecordedAt.UnixMicro(); !known || e.RecordedAt.IsZero() || at > c.changed {
		c.Held, c.Resolved, c.changed = e.Event == Held, e.Event == Resolved, at
	}
	cs[e.ID] = c
}

// Streams are those that have cases.
func (cs Cases) Streams() (out []sdk.Stream) {
	seen := map[sdk.Stream]bool{}
	for _, c := range cs {
		if s := c.Cause.Value().Stream; !seen[s] {
			seen[s], out = true, append(out, s)
		}
	}
	return out
}

func (c Case) resolution(id [16]byte) Entry {
	k := c.Cause.Value()
	return Entry{Event: Resolved, RefusedRecord: sdk.RefusedRecord{ID: id, Stream: k.Stream, Record: frame.Record{Position: c.Position}, RefusedAt: c.RefusedAt,
		Contract: k.Contract, Version: k.Version, Reason: k.Reason, Rule: k.Rule}}
}

// Coverage is what a sink holds.
type Coverage map[sdk.Stream]*coverage.Set

// Has reports whether a position is held.
func (c Coverage) Has(s sdk.Stream, position int64) bool {
	return c[s] != nil && len(c[s].HeldWithin(coverage.Interval{From: position, Next: position + 1})) > 0
}
