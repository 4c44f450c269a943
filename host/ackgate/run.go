package ackgate

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// run is one Start of a stream.
type run struct {
	id     uint64
	stream sdk.Stream
	record bool // granularity record
	// Positions in [frontier, tail) are tracked and not all durable.
	frontier, tail int64
	handed         int64 // the newest position that Ready gave out
	committed      int64 // the newest position that Committed confirmed
	queue          []entry
	head           int
	tracked        uint64 // the newest call of Track that has a span of it
	forgotten      bool
}

// entry is a tracked span.
type entry struct {
	from, next int64
	batch      *batch
	done       bool
	parts      *coverage.Set // durable parts, while only some are
}

// durable applies an outcome to e and reports whether that completed e. A rejection
// that names no row, or a row outside its range, makes nothing durable.
func (e *entry) durable(o *sdk.Outcome) bool {
	if e.done || o.Kind != sdk.Durable && (o.Kind != sdk.Rejected || !namesOwn(o)) {
		return false
	}
	if o.Kind == sdk.Durable && o.From == e.from && o.Next == e.next {
		e.done, e.parts = true, nil
		return true
	}
	if e.parts == nil {
		e.parts = &coverage.Set{}
	}
	for _, i := range accepted(o) {
		e.parts.AddHeld(i)
	}
	if len(e.parts.Missing(coverage.Interval{From: e.from, Next: e.next})) == 0 {
		e.done, e.parts = true, nil
	}
	return e.done
}

func namesOwn(o *sdk.Outcome) bool {
	return len(o.Rejected) > 0 && !slices.ContainsFunc(o.Rejected, func(x sdk.RejectedRow) bool {
		return x.Position < o.From || x.Position >= o.Next
	})
}

// accepted is what an outcome leaves of its range: each rejected position is a
// hole, whatever the order in which they are named.
func accepted(o *sdk.Outcome) []coverage.Interval {
	if o.Kind == sdk.Durable {
		return []coverage.Interval{{From: o.From, Next: o.Next}}
	}
	var refused coverage.Set
	for _, x := range o.Rejected {
		refused.AddHeld(coverage.Interval{From: x.Position, Next: x.Position + 1})
	}
	return refused.Missing(coverage.Interval{From: o.From, Next: o.Next})
}

// push appends an entry; the room that popped ones left is used again.
func (r *run) push(e entry) {
	if r.head > len(r.queue)/2 && len(r.queue) == cap(r.queue) {
		n := copy(r.queue, r.queue[r.head:])
		clear(r.queue[n:])
		r.queue, r.head = r.queue[:n], 0
	}
	r.queue = append(r.queue, e)
	r.tail = e.next
}

// prefix is the end of the durable positions that begin at the span's start.
func (e *entry) prefix() int64 {
	holes := e.parts.Missing(coverage.Interval{From: e.from, Next: e.next})
	return holes[0].From
}

// find returns the tracked span that holds position p, or nil.
func (r *run) find(p int64) *entry {
	lo, hi := r.head, len(r.queue)
	for lo < hi {
		m := (lo + hi) / 2
		if r.queue[m].next <= p {
			lo = m + 1
		} else {
			hi = m
		}
	}
	if lo < len(r.queue) && r.queue[lo].from <= p {
		return &r.queue[lo]
	}
	return nil
}
