// Package copyvalue encodes a contract's values in PostgreSQL's binary format, for
// the type that a column really has. It never rounds or cuts: a value that the
// column cannot hold exactly is an error.
package copyvalue

import (
	"encoding/binary"
	"fmt"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

var be = binary.BigEndian

// Null is a field without a value.
const Null = "\xff\xff\xff\xff"

func misfit(format string, args ...any) error {
	return fmt.Errorf("the value does not fit: %s", fmt.Sprintf(format, args...))
}

// Encoder appends value i of a, which is not null.
type Encoder func(dst []byte, a arrow.Array, i int) ([]byte, error)

// Field appends value i of a with its length, or Null.
func (e Encoder) Field(dst []byte, a arrow.Array, i int) ([]byte, error) {
	if a.IsNull(i) {
		return append(dst, Null...), nil
	}
	out, err := e(append(dst, 0, 0, 0, 0), a, i)
	if err != nil {
		return dst, err
	}
	be.PutUint32(out[len(dst):], uint32(len(out)-len(dst)-4))
	return out, nil
}

// For returns the encoder between two types, or nil if they do not go together.
func For(from sdk.Type, to Type) Encoder {
	switch to.OID {
	case pgtype.BoolOID:
		return only(from, sdk.TypeBool, appendBool)
	case pgtype.Int2OID, pgtype.Int4OID, pgtype.Int8OID, pgtype.Float4OID, pgtype.Float8OID, pgtype.NumericOID:
		return toNumber(from, to)
	case pgtype.TextOID, pgtype.VarcharOID, pgtype.BPCharOID:
		return toText(from, to)
	case pgtype.ByteaOID:
		return toBytes(from)
	case pgtype.DateOID:
		return only(from, sdk.TypeDate, appendDate)
	case pgtype.TimeOID:
		return only(from, sdk.TypeTime, toTime(to))
	case pgtype.TimestampOID, pgtype.TimestamptzOID:
		return only(from, sdk.TypeTimestamp, toTimestamp(from, to))
	case pgtype.UUIDOID:
		return toUUID(from)
	case pgtype.JSONOID, pgtype.JSONBOID:
		return toJSON(from, to)
	}
	if to.Category == enumTypes || to.Parsed() {
		return toParsed(from, to)
	}
	return toArray(from, to)
}

func only(from sdk.Type, kind sdk.TypeKind, e Encoder) Encoder {
	if from.Kind != kind {
		return nil
	}
	return e
}

func appendBool(dst []byte, a arrow.Array, i int) ([]byte, error) {
	if a.(*array.Boolean).Value(i) {
		return append(dst, 1), nil
	}
	return append(dst, 0), nil
}

func toArray(from sdk.Type, to Type) Encoder {
	if from.Kind != sdk.TypeList || to.Elem == nil || to.Elem.Parsed() {
		return nil
	}
	elem := For(*from.Elem, *to.Elem)
	if elem == nil {
		return nil
	}
	return func(dst []byte, a arrow.Array, i int) (_ []byte, err error) {
		list := a.(*array.List)
		first, end := list.ValueOffsets(i)
		for _, n := range [...]uint32{1, 1, to.ElemOID, uint32(end - first), 1} { // dimensions, may have nulls, type, size, lower bound
			dst = be.AppendUint32(dst, n)
		}
		for k := first; k < end && err == nil; k++ {
			dst, err = elem.Field(dst, list.ListValues(), int(k))
		}
		return dst, err
	}
}
