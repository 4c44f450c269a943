package table

import (
	"encoding/json"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/sdk"
)

// Rows are the clean rows of one contract in a batch, in the order of the frame.
// They are valid as long as the batch is.
type Rows struct {
	Contract *sdk.Contract
	// Columns are in the order of Contract.Columns.
	Columns []arrow.Array

	frameRows []int32
	deletes   *array.Boolean
	unchanged *array.Binary
}

// NewRows is the view of a record batch that has Schema(*c).
func NewRows(c *sdk.Contract, rec arrow.RecordBatch) *Rows {
	n := len(c.Columns)
	return &Rows{
		Contract: c, Columns: rec.Columns()[:n],
		frameRows: rec.Column(n).(*array.Int32).Int32Values(),
		deletes:   rec.Column(n + 1).(*array.Boolean),
		unchanged: rec.Column(n + 2).(*array.Binary),
	}
}

// Len counts the rows.
func (r *Rows) Len() int { return len(r.frameRows) }

// FrameRow is where the batch has the stream, position, timestamp and id of row i.
func (r *Rows) FrameRow(i int) int { return int(r.frameRows[i]) }

// Within returns the rows that were made of a range of the frame's rows.
func (r *Rows) Within(frameRows sdk.RowRange) (from, to int) {
	from, _ = slices.BinarySearch(r.frameRows, int32(frameRows.From))
	to, _ = slices.BinarySearch(r.frameRows, int32(frameRows.To))
	return from, to
}

// Deletes reports that row i removes its key. Only a sink that upserts gets such rows.
func (r *Rows) Deletes(i int) bool { return r.deletes.Value(i) }

// Partial reports that row i has an Unchanged column or UnchangedFields.
func (r *Rows) Partial(i int) bool { return r.unchanged.ValueLen(i) > 0 }

// Unchanged reports that row i keeps what the table has in a column. Only a sink
// that upserts gets such rows.
func (r *Rows) Unchanged(i, column int) bool {
	bits := r.unchanged.Value(i)
	return column/8 < len(bits) && bits[column/8]&(1<<(column%8)) != 0
}

// UnchangedFields is empty, or a JSON array of names. The last column then holds a JSON
// object or null, and row i keeps those of the named fields that the table has there.
// It keeps no others, even if the column is also Unchanged.
func (r *Rows) UnchangedFields(i int) json.RawMessage {
	marks := r.unchanged.Value(i)
	return marks[min(len(marks), (len(r.Columns)+7)/8):]
}
