package ledger

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// InsertFunc writes rows of a batch's frame in the target's open transaction.
type InsertFunc func(b *sdk.Batch, rows []sdk.RowRange) error

// Write has insert write the rows that raw neither holds nor has pruned, and
// notes their coverage and cursors. If any span has a stale epoch, nothing is
// written: that span is answered Fenced and the others Retryable.
//
// It returns a receipt for each batch. The caller fills in Session, and reports
// them only after the commit.
func (tx *Tx) Write(batches []*sdk.Batch, insert InsertFunc) (receipts []sdk.Receipt, _ error) {
	if refusals, stale := tx.refusals(batches); stale {
		return refusals, nil
	}
	for _, b := range batches {
		if err := tx.write(b, insert); err != nil {
			return nil, err
		}
		receipts = append(receipts, sdk.AllDurable(0, b))
	}
	return receipts, nil
}

func (tx *Tx) refusals(batches []*sdk.Batch) (receipts []sdk.Receipt, stale bool) {
	for _, b := range batches {
		r := sdk.AllOutcome(0, b, sdk.Retryable, "another span of its transaction was fenced")
		for i, s := range b.Spans {
			if err := tx.Raw(s.Stream).Fence(s.Epoch); err != nil {
				r.Outcomes[i].Kind, r.Outcomes[i].Reason, stale = sdk.Fenced, err.Error(), true
			}
		}
		receipts = append(receipts, r)
	}
	return receipts, stale
}

func (tx *Tx) write(b *sdk.Batch, insert InsertFunc) error {
	rows, err := tx.take(b)
	if err != nil {
		return err
	}
	for _, c := range b.Cursors {
		c.Token = slices.Clone(c.Token)
		tx.add(Delta{Key: RawKey(c.Stream), Cursors: []sdk.Cursor{c}})
	}
	if len(rows) == 0 {
		return nil
	}
	return insert(b, rows)
}

// take notes the coverage that b adds, and returns the rows to insert.
func (tx *Tx) take(b *sdk.Batch) (all []sdk.RowRange, _ error) {
	parts, err := sinkkit.Split(sdk.Session{}, b)
	if err != nil {
		return nil, err
	}
	for _, p := range parts {
		rows, held, err := p.Take(tx.Raw(p.Span.Stream).Missing(p.Interval()))
		if err != nil {
			return nil, err
		}
		tx.add(Delta{Key: RawKey(p.Span.Stream), Held: held})
		all = append(all, rows...)
	}
	return all, nil
}
