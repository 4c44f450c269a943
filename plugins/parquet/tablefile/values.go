package tablefile

import (
	"encoding/binary"
	"encoding/hex"
	"time"
	"unsafe"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/sdk"
)

// converter returns the function that makes Parquet values of a's. They are good until
// the leaf is flushed.
func (l *leaf) converter(t sdk.Type, a arrow.Array) func(i int) parquet.Value {
	switch a := a.(type) {
	case *array.Boolean:
		return func(i int) parquet.Value { return parquet.BooleanValue(a.Value(i)) }
	case *array.Int32:
		return func(i int) parquet.Value { return parquet.Int32Value(a.Value(i)) }
	case *array.Int64:
		return func(i int) parquet.Value { return parquet.Int64Value(a.Value(i)) }
	case *array.Float32:
		return func(i int) parquet.Value { return parquet.FloatValue(a.Value(i)) }
	case *array.Float64:
		return func(i int) parquet.Value { return parquet.DoubleValue(a.Value(i)) }
	case *array.String:
		return func(i int) parquet.Value { return text(a.Value(i)) }
	case *array.Binary:
		return func(i int) parquet.Value { return parquet.ByteArrayValue(a.Value(i)) }
	case *array.Date32:
		return func(i int) parquet.Value { return parquet.Int32Value(int32(a.Value(i))) }
	case *array.Time64:
		return func(i int) parquet.Value {
			return parquet.ByteArrayValue(l.keep(appendTime(l.scratch, int64(a.Value(i)))))
		}
	case *array.FixedSizeBinary:
		return func(i int) parquet.Value { return parquet.ByteArrayValue(l.keep(appendUUID(l.scratch, a.Value(i)))) }
	case *array.Timestamp:
		return timestamps(t, a)
	}
	return l.decimals(t, a.(*array.Decimal128))
}

// text does not copy s: the column writers do.
func text(s string) parquet.Value {
	return parquet.ByteArrayValue(unsafe.Slice(unsafe.StringData(s), len(s)))
}

// keep returns what was appended to the scratch space.
func (l *leaf) keep(grown []byte) (added []byte) {
	added, l.scratch = grown[len(l.scratch):], grown
	return added
}

func timestamps(t sdk.Type, a *array.Timestamp) func(int) parquet.Value {
	factor := int64(1)
	if t.Unit == sdk.Seconds {
		factor = 1000
	}
	return func(i int) parquet.Value { return parquet.Int64Value(int64(a.Value(i)) * factor) }
}

func (l *leaf) decimals(t sdk.Type, a *array.Decimal128) func(int) parquet.Value {
	switch decimalStorage(t).Kind() {
	case parquet.Int32:
		return func(i int) parquet.Value { return parquet.Int32Value(int32(a.Value(i).LowBits())) }
	case parquet.Int64:
		return func(i int) parquet.Value { return parquet.Int64Value(int64(a.Value(i).LowBits())) }
	}
	return func(i int) parquet.Value {
		high := binary.BigEndian.AppendUint64(l.scratch, uint64(a.Value(i).HighBits()))
		return parquet.FixedLenByteArrayValue(l.keep(binary.BigEndian.AppendUint64(high, a.Value(i).LowBits())))
	}
}

// appendTime writes a text that sorts as the time does.
func appendTime(dst []byte, micros int64) []byte {
	if micros == (24 * time.Hour).Microseconds() {
		return append(dst, "24:00:00"...)
	}
	return time.UnixMicro(micros).UTC().AppendFormat(dst, "15:04:05.999999")
}

func appendUUID(dst, id []byte) []byte {
	for _, n := range [...]int{4, 2, 2, 2} {
		dst, id = append(hex.AppendEncode(dst, id[:n]), '-'), id[n:]
	}
	return hex.AppendEncode(dst, id)
}
