package sinkkit

import (
	"fmt"
	"sort"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Part is one span of a batch with its rows: what is written and answered as one.
type Part struct {
	Batch *sdk.Batch
	Span  sdk.Span
	// Gates says that the source's position waits for this span.
	Gates bool
	// Rows are the rows of the frame to take, ascending by position.
	Rows    []sdk.RowRange
	Cursors []sdk.Cursor

	leftOut []sdk.RowRange
}

// Interval is the span's positions.
func (p *Part) Interval() coverage.Interval {
	return coverage.Interval{From: p.Span.From, Next: p.Span.Next}
}

// Outcome answers the whole span.
func (p *Part) Outcome(kind sdk.OutcomeKind, reason string) sdk.Outcome {
	return sdk.Outcome{Stream: p.Span.Stream, Run: p.Span.Run, From: p.Span.From, Next: p.Span.Next, Kind: kind, Reason: reason}
}

// Take is given the parts of the span that the target lacks, ascending. It returns
// the rows to write, and the positions to record as held along with them.
//
// Rows that the host left out are never recorded. From a gating sink the host leaves
// out only what it knows to be held, so there it is an error if one is missing.
// Answer Fenced then, and the host reads the coverage again.
func (p *Part) Take(missing []coverage.Interval) (rows []sdk.RowRange, held []coverage.Interval, err error) {
	absent := p.within(p.leftOut, missing)
	if len(absent) == 0 {
		return p.within(p.Rows, missing), missing, nil
	}
	if p.Gates {
		return nil, nil, fmt.Errorf("position %d was left out as held, but the sink does not hold it in %s: its target was emptied or restored to an older state",
			p.Batch.Frame.Position(absent[0].From), p.Span.Stream)
	}
	return p.within(p.Rows, missing), Missing(p.positions(absent), missing), nil
}

// Missing returns the parts of the intervals that are not held.
func Missing(held *coverage.Set, intervals []coverage.Interval) (out []coverage.Interval) {
	for _, i := range intervals {
		out = append(out, held.Missing(i)...)
	}
	return out
}

// within returns the rows whose positions lie in the intervals.
func (p *Part) within(rows []sdk.RowRange, intervals []coverage.Interval) (out []sdk.RowRange) {
	for _, i := range intervals {
		for _, r := range rows {
			if from, to := p.search(r, i.From), p.search(r, i.Next); from < to {
				out = append(out, sdk.RowRange{From: from, To: to})
			}
		}
	}
	return out
}

// search returns the first row of r at or above a position.
func (p *Part) search(r sdk.RowRange, position int64) int {
	return r.From + sort.Search(r.To-r.From, func(k int) bool { return p.Batch.Frame.Position(r.From+k) >= position })
}

func (p *Part) positions(rows []sdk.RowRange) *coverage.Set {
	var out coverage.Set
	for i := range Rows(rows) {
		pos := p.Batch.Frame.Position(i)
		out.AddHeld(coverage.Interval{From: pos, Next: pos + 1})
	}
	return &out
}
