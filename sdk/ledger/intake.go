package ledger

import (
	"cmp"
	"fmt"
	"sort"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// intake works out which rows of a batch to insert, and what is held then.
type intake struct {
	frame frame.View
	spans map[sdk.Stream]*incoming
	rows  []sdk.RowRange
}

type incoming struct {
	sdk.Span
	missing []coverage.Interval
	leftOut coverage.Set
}

func (s *incoming) gained() []coverage.Interval { return across(s.missing, s.leftOut.Missing) }

func (tx *Tx) intake(b *sdk.Batch) (*intake, error) {
	in := &intake{frame: b.Frame, spans: map[sdk.Stream]*incoming{}}
	for _, s := range b.Spans {
		if err := s.Validate(); err != nil {
			return nil, sdk.Errorf(sdk.KindFatal, "", "%w", err)
		}
		in.spans[s.Stream] = &incoming{Span: s, missing: tx.Raw(s.Stream).Missing(coverage.Interval{From: s.From, Next: s.Next})}
	}
	return in, in.walk(b.RowRanges())
}

func (in *intake) walk(wanted []sdk.RowRange) error {
	at, end := 0, in.frame.NumRecords()
	for _, r := range wanted {
		if r.From < at || r.To < r.From || r.To > end {
			return sdk.Errorf(sdk.KindFatal, "", "row range [%d,%d) does not fit a frame of %d rows", r.From, r.To, end)
		}
		if err := cmp.Or(in.byStream(at, r.From, in.leave), in.byStream(r.From, r.To, in.take)); err != nil {
			return err
		}
		at = r.To
	}
	return in.byStream(at, end, in.leave)
}

// byStream calls f for each run of rows that belong to one stream.
func (in *intake) byStream(from, to int, f func(sdk.Stream, sdk.RowRange) error) error {
	for from < to {
		k, end := in.frame.StreamIndex(from), from+1
		for end < to && in.frame.StreamIndex(end) == k {
			end++
		}
		if err := f(in.frame.Stream(k), sdk.RowRange{From: from, To: end}); err != nil {
			return err
		}
		from = end
	}
	return nil
}

func (in *intake) take(stream sdk.Stream, run sdk.RowRange) error {
	s, first, last := in.spans[stream], in.frame.Position(run.From), in.frame.Position(run.To-1)
	if s == nil || first < s.From || last >= s.Next {
		return sdk.Errorf(sdk.KindFatal, "", "rows at positions %d to %d of %s lie outside the spans of their batch", first, last, stream)
	}
	in.rows = append(in.rows, in.within(run, s.missing)...)
	return nil
}

// leave deals with rows that the host left out. A secondary simply does not hold
// them. From the gating sink the host leaves out only what it believes is held.
func (in *intake) leave(stream sdk.Stream, run sdk.RowRange) error {
	s := in.spans[stream]
	if s == nil {
		return nil
	}
	for _, r := range in.within(run, s.missing) {
		if !s.Epoch.IsZero() {
			return fmt.Errorf("position %d of %s was left out of its batch as held, and the target does not hold it: was it restored or emptied?", in.frame.Position(r.From), stream)
		}
		for row := r.From; row < r.To; row++ {
			p := in.frame.Position(row)
			s.leftOut.AddHeld(coverage.Interval{From: p, Next: p + 1})
		}
	}
	return nil
}

// within returns the rows of a run whose positions lie in the intervals.
func (in *intake) within(run sdk.RowRange, is []coverage.Interval) (out []sdk.RowRange) {
	rowAt := func(p int64) int {
		return run.From + sort.Search(run.To-run.From, func(k int) bool { return in.frame.Position(run.From+k) >= p })
	}
	for _, i := range is {
		if from, to := rowAt(i.From), rowAt(i.Next); from < to {
			out = append(out, sdk.RowRange{From: from, To: to})
		}
	}
	return out
}
