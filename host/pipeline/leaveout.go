package pipeline

import (
	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// leaveOut replaces the item's frame by one without the records. Its spans stay.
func (it *item) leaveOut(records *sdk.Batch) error {
	rest, err := copyRows(it.batch, rowsNotIn(it.batch, records))
	if err != nil {
		return err
	}
	it.batch.Frame, it.batch.IDs = rest.Frame, rest.IDs
	for i, row := 0, 0; err == nil && i < len(it.rows); i++ {
		it.rows[i].From = row
		row, err = rowsOf(rest.Frame, row, it.batch.Spans[i])
		it.rows[i].To = row
	}
	return err
}

func rowsNotIn(b, other *sdk.Batch) (rows []int) {
	ids := map[[recordid.Size]byte]bool{}
	for row := range other.Frame.NumRecords() {
		ids[other.ID(row)] = true
	}
	for row := range b.Frame.NumRecords() {
		if !ids[b.ID(row)] {
			rows = append(rows, row)
		}
	}
	return rows
}

func copyRows(b *sdk.Batch, rows []int) (*sdk.Batch, error) {
	var fb frame.Builder
	var r frame.Record
	out := &sdk.Batch{}
	for _, row := range rows {
		b.Frame.Record(row, &r)
		fb.Append(fb.Stream(b.Frame.Stream(b.Frame.StreamIndex(row))), &r)
		out.IDs = append(out.IDs, b.IDs[row*recordid.Size:][:recordid.Size]...)
	}
	encoded, err := fb.Encode(nil)
	if err == nil {
		out.Frame, err = frame.Open(encoded)
	}
	return out, err
}
