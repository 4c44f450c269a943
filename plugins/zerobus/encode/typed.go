package encode

import (
	"bytes"
	"slices"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

// Typed is the shape of a contract's rows. A table may add columns for their origin.
func Typed(c sdk.Contract) Shape {
	extra := origin("_twg_")
	return Shape{Columns: slices.Concat(c.Columns, extra), Optional: len(extra)}
}

// Typed encodes row i for a layout of the shape Typed.
func (e *Encoder) Typed(l *Layout, b *sdk.Batch, rows *table.Rows, i int) ([]byte, error) {
	e.row = e.row[:0]
	for k, values := range rows.Columns {
		e.row = append(e.row, l.fields[k].read(values, i))
	}
	e.row = append(e.row, e.origin.of(b, rows.FrameRow(i))...)
	return e.finish(l)
}

func (f *field) read(values arrow.Array, i int) cell {
	switch {
	case values.IsNull(i):
		return cell{null: true}
	case f.Type.Kind == delta.Array:
		return f.readList(values.(*array.List), i)
	case f.Type.Kind == delta.Struct:
		return f.readStruct(values.(*array.Struct), i)
	}
	return f.readScalar(values, i)
}

func (f *field) readScalar(values arrow.Array, i int) cell {
	switch a := values.(type) {
	case *array.Boolean:
		if a.Value(i) {
			return cell{n: 1}
		}
		return cell{}
	case *array.Int32:
		return cell{n: int64(a.Value(i))}
	case *array.Int64:
		return cell{n: a.Value(i)}
	case *array.Date32:
		return cell{n: int64(a.Value(i))}
	case *array.Timestamp:
		return cell{n: a.Value(i).ToTime(a.DataType().(*arrow.TimestampType).Unit).UnixMicro()}
	case *array.Float32:
		return cell{f: float64(a.Value(i))}
	case *array.Float64:
		return cell{f: a.Value(i)}
	case *array.String:
		return cell{s: a.Value(i)}
	case *array.Binary:
		return cell{s: a.ValueString(i)}
	}
	// Decimals, times, UUIDs, and lists or structs for a column of text.
	var c cell
	c.setBytes(bytes.Trim(table.AppendJSON(nil, f.from, values, i), `"`))
	return c
}

func (f *field) readList(a *array.List, i int) cell {
	from, to := a.ValueOffsets(i)
	items := make([]cell, to-from)
	for k := range items {
		items[k] = f.members[0].read(a.ListValues(), int(from)+k)
	}
	return cell{items: items}
}

func (f *field) readStruct(a *array.Struct, i int) cell {
	items := make([]cell, len(f.members))
	for k := range items {
		items[k] = f.members[k].read(a.Field(k), i)
	}
	return cell{items: items}
}
