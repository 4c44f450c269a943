package copyvalue

import (
	"bytes"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"
)

// Column is an Encoder bound to some rows of an array. It copies the commonest values,
// which need no conversion and no check of their own, without calling the Encoder.
type Column struct {
	encode   Encoder
	values   arrow.Array
	hasNulls bool

	// If there are words, the field is one of them minus zero.
	words []int64
	zero  int64
	// If there are offsets, it is the text between two of them.
	offsets []int32
	text    []byte
}

// Bind returns the column of the rows [first, end) of a. e must encode them for that type.
func (e Encoder) Bind(to Type, a arrow.Array, first, end int) Column {
	c := Column{encode: e, values: a, hasNulls: a.NullN() > 0}
	switch a := a.(type) {
	case *array.String:
		if (to.OID == pgtype.TextOID || to.OID == pgtype.VarcharOID) && to.Modifier < modifierBase {
			c.bindText(a, first, end)
		}
	case *array.Int64, *array.Float64, *array.Timestamp:
		c.bindWords(to)
	}
	return c
}

func (c *Column) bindText(a *array.String, first, end int) {
	offsets, text := a.ValueOffsets(), a.Data().Buffers()[2]
	if text != nil && bytes.IndexByte(text.Bytes()[offsets[first]:offsets[end]], 0) < 0 {
		c.offsets, c.text = offsets, text.Bytes()
	}
}

func (c *Column) bindWords(to Type) {
	switch t := c.values.DataType(); {
	case t.ID() == arrow.INT64 && to.OID == pgtype.Int8OID, t.ID() == arrow.FLOAT64 && to.OID == pgtype.Float8OID:
	case t.ID() == arrow.TIMESTAMP && t.(*arrow.TimestampType).Unit == arrow.Microsecond && holdsMicros(to):
		c.zero = epochMicros
	default:
		return
	}
	c.words = arrow.GetValues[int64](c.values.Data(), 1)
}

func holdsMicros(t Type) bool {
	return (t.OID == pgtype.TimestampOID || t.OID == pgtype.TimestamptzOID) && (t.Modifier < 0 || t.Modifier >= 6)
}

// Field is the Encoder's Field for one of the rows.
func (c *Column) Field(dst []byte, i int) ([]byte, error) {
	switch {
	case c.hasNulls && c.values.IsNull(i):
		return append(dst, Null...), nil
	case c.words != nil:
		return be.AppendUint64(be.AppendUint32(dst, 8), uint64(c.words[i]-c.zero)), nil
	case c.offsets != nil:
		text := c.text[c.offsets[i]:c.offsets[i+1]]
		return append(be.AppendUint32(dst, uint32(len(text))), text...), nil
	}
	return c.encode.Field(dst, c.values, i)
}
