package sinkkit

import (
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// Check is a sink's own condition for a part, such as a name that it can store.
type Check func(*Part) error

// EpochFitsRole is the Check of a sink with Fencing. It keeps a gating session from
// writing past the fence, and a secondary from being fenced by another's epoch.
func EpochFitsRole(p *Part) error {
	switch s := p.Span; {
	case p.Gates && s.Epoch.IsZero():
		return fmt.Errorf("span [%d,%d) of %s has no epoch, although its session gates", s.From, s.Next, s.Stream)
	case !p.Gates && !s.Epoch.IsZero():
		return fmt.Errorf("span [%d,%d) of %s has an epoch, although it does not gate", s.From, s.Next, s.Stream)
	}
	return nil
}

func checkParts(parts []*Part, checks []Check) error {
	for _, p := range parts {
		for _, check := range checks {
			if err := check(p); err != nil {
				return err
			}
		}
	}
	return nil
}

func checkBatch(b *sdk.Batch) error {
	n := b.Frame.NumRecords()
	if len(b.IDs) != 16*n {
		return fmt.Errorf("%d rows came with %d bytes of record ids", n, len(b.IDs))
	}
	at := 0
	for _, r := range b.Rows {
		if r.From < at || r.To < r.From || r.To > n {
			return fmt.Errorf("row range [%d,%d) is out of order, or not among the %d rows", r.From, r.To, n)
		}
		at = r.To
	}
	return checkRefusals(b.Typed, n)
}

func checkRefusals(t *sdk.Typed, rows int) error {
	if t == nil {
		return nil
	}
	at := 0
	for _, r := range t.Refused {
		if r.Row < at || r.Row >= rows {
			return fmt.Errorf("refused row %d is out of order, or not among the %d rows", r.Row, rows)
		}
		at = r.Row + 1
	}
	return nil
}

// checkOrder makes sure that further rows ascend inside the span, because Take
// finds them by binary search.
func (p *Part) checkOrder(r sdk.RowRange) error {
	f, at, next := p.Batch.Frame, p.Span.From, p.Span.Next
	if n := len(p.Rows); n > 0 {
		at = f.Position(p.Rows[n-1].To-1) + 1
	}
	for i := r.From; i < r.To; i++ {
		pos := f.Position(i)
		if pos < at || pos >= next {
			return fmt.Errorf("position %d of %s is outside of its span [%d,%d), or does not follow the one before", pos, p.Span.Stream, p.Span.From, next)
		}
		at = pos + 1
	}
	return nil
}
