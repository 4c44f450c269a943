// Package tabletest builds typed batches for the tests of a sink. It panics at a
// value that does not fit its column.
package tabletest

import (
	"encoding/json"

	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/table"
)

// Row is one row of a contract.
type Row struct {
	// At is the row of the frame that it was made of.
	At int
	// Values are in the order of the columns; those left out are null. A value is nil,
	// a bool, number, string, []byte, time.Time, []any or map[string]any. Decimals,
	// dates, times, UUIDs and JSON may be given as strings.
	Values []any
	Delete bool
	// Unchanged lists the columns that keep what the table has.
	Unchanged []int
	// UnchangedFields lists the fields of the last column that do.
	UnchangedFields []string
}

// Rows encodes rows as the host does.
func Rows(c sdk.Contract, rows ...Row) sdk.TableRows {
	b := array.NewRecordBuilder(memory.DefaultAllocator, table.Schema(c))
	for _, r := range rows {
		r.appendTo(b, c.Columns)
	}
	return sdk.TableRows{Contract: c.Name, Arrow: must(table.Append(nil, b.NewRecordBatch()))}
}

func (r Row) appendTo(b *array.RecordBuilder, columns []sdk.Column) {
	n := len(columns)
	for i, v := range r.Values {
		appendValue(b.Field(i), columns[i].Type, v)
	}
	for i := len(r.Values); i < n; i++ {
		b.Field(i).AppendNull()
	}
	b.Field(n).(*array.Int32Builder).Append(int32(r.At))
	b.Field(n + 1).(*array.BooleanBuilder).Append(r.Delete)
	b.Field(n + 2).(*array.BinaryBuilder).Append(r.marks(n))
}

func (r Row) marks(columns int) []byte {
	if len(r.UnchangedFields) == 0 {
		return bitmap(r.Unchanged)
	}
	bits := make([]byte, (columns+7)/8)
	copy(bits, bitmap(r.Unchanged))
	return append(bits, must(json.Marshal(r.UnchangedFields))...)
}

func bitmap(columns []int) (bits []byte) {
	for _, c := range columns {
		bits = append(bits, make([]byte, max(0, c/8+1-len(bits)))...)
		bits[c/8] |= 1 << (c % 8)
	}
	return bits
}

// Batch has one record for each row, whatever its At, at positions from first on.
// The caller adds ids and spans.
func Batch(c sdk.Contract, stream sdk.Stream, first int64, rows ...Row) *sdk.Batch {
	var b frame.Builder
	placed := make([]Row, len(rows))
	for i, r := range rows {
		r.At = i
		placed[i] = r
		b.Append(b.Stream(stream), &frame.Record{Position: first + int64(i)})
	}
	typed := &sdk.Typed{Tables: []sdk.TableRows{Rows(c, placed...)}}
	return &sdk.Batch{Frame: must(frame.Open(must(b.Encode(nil)))), Typed: typed}
}

// Lines spells each row as its values in JSON, with spaces between them. A row
// that deletes begins with "delete", and an unchanged column is "unchanged".
// Unchanged fields come last, after "keeping".
func Lines(rows *table.Rows) []string {
	lines := make([]string, rows.Len())
	for i := range lines {
		if lines[i] = line(rows, i); rows.Deletes(i) {
			lines[i] = "delete " + lines[i]
		}
	}
	return lines
}

func line(rows *table.Rows, i int) string {
	var b []byte
	for j, c := range rows.Contract.Columns {
		if b = append(b, ' '); rows.Unchanged(i, j) {
			b = append(b, "unchanged"...)
		} else {
			b = table.AppendJSON(b, c.Type, rows.Columns[j], i)
		}
	}
	if names := rows.UnchangedFields(i); len(names) > 0 {
		b = append(append(b, " keeping "...), names...)
	}
	return string(b[1:])
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
