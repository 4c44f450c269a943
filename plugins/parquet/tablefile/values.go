package tablefile

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk"
)

// bindLeaf returns the adder of a's values that are not null.
func bindLeaf(l *pages.Column, t sdk.Type, a arrow.Array) adder {
	switch a := a.(type) {
	case *array.Boolean:
		return func(i, rep int) { l.Bool(rep, a.Value(i)) }
	case *array.Int32:
		return func(i, rep int) { l.Int32(rep, a.Value(i)) }
	case *array.Int64:
		return func(i, rep int) { l.Int64(rep, a.Value(i)) }
	case *array.Float32:
		return func(i, rep int) { l.Int32(rep, int32(math.Float32bits(a.Value(i)))) }
	case *array.Float64:
		return func(i, rep int) { l.Int64(rep, int64(math.Float64bits(a.Value(i)))) }
	case *array.String:
		return func(i, rep int) { l.Text(rep, a.Value(i)) }
	case *array.Binary:
		return func(i, rep int) { l.Bytes(rep, a.Value(i)) }
	case *array.Date32:
		return func(i, rep int) { l.Int32(rep, int32(a.Value(i))) }
	case *array.Time64:
		return func(i, rep int) { l.Bytes(rep, appendTime(make([]byte, 0, 24), int64(a.Value(i)))) }
	case *array.FixedSizeBinary:
		return func(i, rep int) { l.Bytes(rep, appendUUID(make([]byte, 0, 36), a.Value(i))) }
	case *array.Timestamp:
		return timestamps(l, t, a)
	}
	return decimals(l, t, a.(*array.Decimal128))
}

func timestamps(l *pages.Column, t sdk.Type, a *array.Timestamp) adder {
	factor := int64(1)
	if t.Unit == sdk.Seconds {
		factor = 1000
	}
	return func(i, rep int) { l.Int64(rep, int64(a.Value(i))*factor) }
}

func decimals(l *pages.Column, t sdk.Type, a *array.Decimal128) adder {
	switch decimalStorage(t).Kind() {
	case parquet.Int32:
		return func(i, rep int) { l.Int32(rep, int32(a.Value(i).LowBits())) }
	case parquet.Int64:
		return func(i, rep int) { l.Int64(rep, int64(a.Value(i).LowBits())) }
	}
	return func(i, rep int) {
		high := binary.BigEndian.AppendUint64(make([]byte, 0, 16), uint64(a.Value(i).HighBits()))
		l.Fixed(rep, binary.BigEndian.AppendUint64(high, a.Value(i).LowBits()))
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
