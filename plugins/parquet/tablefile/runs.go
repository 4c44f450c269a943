package tablefile

import (
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/endian"

	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk"
)

// rowsAdder adds the values [from, to) of an array, each as a row.
type rowsAdder func(from, to int)

// bindRows returns the adder of a table's column. A nil array is all null.
func (c *column) bindRows(a arrow.Array) rowsAdder {
	if c.children == nil && (a == nil || a.NullN() == a.Len()) {
		return func(from, to int) { c.leaves[0].Nulls(to - from) }
	}
	if add := bindRun(c.leaves[0], c.typ, a); add != nil {
		return aroundNulls(c.leaves[0], a, add)
	}
	add := c.bind(a)
	return func(from, to int) {
		for i := from; i < to; i++ {
			add(i, 0)
		}
	}
}

// bindRun returns an adder of values that are not null, or nil unless Parquet stores
// them as Arrow does.
func bindRun(l *pages.Column, t sdk.Type, a arrow.Array) rowsAdder {
	switch a := a.(type) {
	case *array.String:
		return arrays(l, a.ValueOffsets(), a)
	case *array.Binary:
		return arrays(l, a.ValueOffsets(), a)
	case *array.Int32, *array.Float32, *array.Date32:
		return numbers(l, a, 4)
	case *array.Int64, *array.Float64:
		return numbers(l, a, 8)
	case *array.Timestamp:
		if t.Unit != sdk.Seconds {
			return numbers(l, a, 8)
		}
	}
	return nil
}

func arrays(l *pages.Column, offsets []int32, a arrow.Array) rowsAdder {
	var data []byte
	if buffer := a.Data().Buffers()[2]; buffer != nil { // unless all values are empty
		data = buffer.Bytes()
	}
	return func(from, to int) { l.Arrays(offsets[from:to+1], data) }
}

func numbers(l *pages.Column, a arrow.Array, size int) rowsAdder {
	if endian.IsBigEndian {
		return nil
	}
	values := a.Data().Buffers()[1].Bytes()[size*a.Data().Offset():]
	return func(from, to int) {
		l.Fill(to-from, func(room []byte, first int) { copy(room, values[size*(from+first):size*to]) })
	}
}

// aroundNulls gives add the runs of values, and adds the nulls between them.
func aroundNulls(l *pages.Column, a arrow.Array, add rowsAdder) rowsAdder {
	if a.NullN() == 0 {
		return add
	}
	return func(from, to int) {
		for end := from; from < to; from = end {
			null := a.IsNull(from)
			for end++; end < to && a.IsNull(end) == null; {
				end++
			}
			if null {
				l.Nulls(end - from)
			} else {
				add(from, end)
			}
		}
	}
}
