package pipeline

import (
	"slices"
	"sort"
	"time"

	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// item follows a source batch from its arrival until its last outcome.
type item struct {
	id      uint64
	arrived time.Time
	batch   *sdk.Batch            // nil once released
	frame   *sharedFrame          // nil without secondaries
	rows    []sdk.RowRange        // per span, its rows in the frame
	left    [][]coverage.Interval // per span, what still has to become durable
	// inFlight counts the sends that the sink has not fully answered.
	inFlight  int
	attempts  int
	oversize  *oversize
	holding   int // how many calls of Config.Hold it waits for
	heldSince time.Time
	// bytes and records are those that it arrived with, and was charged for.
	bytes   int64
	records int
}

// newItem checks that b's rows are grouped by stream, ascend, and lie inside
// their spans, and computes the record ids.
func newItem(b *sdk.Batch, ids *recordid.Hasher, maxRecord int) (*item, error) {
	it := &item{batch: b, rows: make([]sdk.RowRange, len(b.Spans)), left: make([][]coverage.Interval, len(b.Spans))}
	row := 0
	for i, s := range b.Spans {
		if err := s.Validate(); err != nil {
			return nil, protocolErrorOf("source", "%w", err)
		}
		end, err := rowsOf(b.Frame, row, s)
		if err != nil {
			return nil, err
		}
		it.rows[i] = sdk.RowRange{From: row, To: end}
		row = end
		it.left[i] = []coverage.Interval{{From: s.From, Next: s.Next}}
	}
	if row != b.Frame.NumRecords() {
		return nil, protocolErrorOf("source", "row %d of a batch belongs to %s, which has no span there", row, b.Frame.Stream(b.Frame.StreamIndex(row)))
	}
	it.oversize = findOversize(b.Frame, maxRecord)
	var err error
	b.IDs, err = ids.Fill(b.IDs[:0], b.Frame)
	return it, err
}

// rowsOf returns the end of span s's rows, which begin at row.
func rowsOf(v frame.View, row int, s sdk.Span) (int, error) {
	if row == v.NumRecords() || v.Stream(v.StreamIndex(row)) != s.Stream {
		return row, nil // a span without rows
	}
	k, last := v.StreamIndex(row), s.From-1
	for ; row < v.NumRecords() && v.StreamIndex(row) == k; row++ {
		pos := v.Position(row)
		if pos <= last || pos >= s.Next {
			return 0, protocolErrorOf("source", "position %d of %s is not in order inside its span [%d,%d)", pos, s.Stream, s.From, s.Next)
		}
		last = pos
	}
	return row, nil
}

// span returns the index of a run's span.
func (it *item) span(s sdk.Stream, run uint64) int {
	return slices.IndexFunc(it.batch.Spans, func(sp sdk.Span) bool { return sp.Run == run && sp.Stream == s })
}

// dropRuns gives up on the spans of these runs, and returns how many positions were left of them.
func (it *item) dropRuns(runs map[uint64]*stream) (positions int64) {
	for i, s := range it.batch.Spans {
		if runs[s.Run] != nil {
			for _, l := range it.left[i] {
				positions += l.Next - l.From
			}
			it.left[i] = nil
		}
	}
	return positions
}

// wanted reports whether anything is left.
func (it *item) wanted() bool {
	for _, l := range it.left {
		if len(l) > 0 {
			return true
		}
	}
	return false
}

// markDurable removes [from, next) from what is left of span i and returns the number
// of rows there. Those of a dropped run count too, as the next run seldom repeats them.
func (it *item) markDurable(i int, from, next int64) int {
	it.left[i] = subtract(it.left[i], from, next)
	r := it.rowsWithin(i, from, next)
	return r.To - r.From
}

// subtract removes [from, next) from sorted intervals.
func subtract(in []coverage.Interval, from, next int64) []coverage.Interval {
	if len(in) == 1 && from <= in[0].From && in[0].Next <= next {
		return nil
	}
	var out []coverage.Interval
	for _, l := range in {
		if a := (coverage.Interval{From: l.From, Next: min(l.Next, from)}); !a.Empty() {
			out = append(out, a)
		}
		if b := (coverage.Interval{From: max(l.From, next), Next: l.Next}); !b.Empty() {
			out = append(out, b)
		}
	}
	return out
}

// rowsWithin is the part of span i's rows with positions in [from, next).
func (it *item) rowsWithin(i int, from, next int64) sdk.RowRange {
	r, v := it.rows[i], it.batch.Frame
	if from >= next {
		return sdk.RowRange{From: r.From, To: r.From}
	}
	at := func(p int64) int {
		return r.From + sort.Search(r.To-r.From, func(k int) bool { return v.Position(r.From+k) >= p })
	}
	s := it.batch.Spans[i]
	if from <= s.From && next >= s.Next {
		return r
	}
	return sdk.RowRange{From: at(from), To: at(next)}
}

// compose builds the batches that carry what is left, without rewriting the frame.
// A batch has one span per stream, so a span with holes needs several batches.
func (it *item) compose() []*sdk.Batch {
	var out []*sdk.Batch
	for layer := 0; ; layer++ {
		b := &sdk.Batch{Frame: it.batch.Frame, IDs: it.batch.IDs, Rows: []sdk.RowRange{}}
		whole := true
		for i, l := range it.left {
			if layer >= len(l) {
				whole = false
				continue
			}
			s := it.batch.Spans[i]
			whole = whole && s.From == l[layer].From && s.Next == l[layer].Next
			s.From, s.Next = l[layer].From, l[layer].Next
			b.Spans = append(b.Spans, s)
			if r := it.rowsWithin(i, s.From, s.Next); r.From < r.To {
				b.Rows = append(b.Rows, r)
			}
		}
		if len(b.Spans) == 0 {
			return out
		}
		if whole {
			b.Rows = nil
		}
		b.Cursors = it.batch.Cursors
		out = append(out, b)
	}
}
