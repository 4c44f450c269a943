package pages

import (
	"bytes"
	"math"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// maxBoundBytes is the longest text that a row group with bounds may have.
const maxBoundBytes = 128

// boundsFunc returns the smallest and the largest of one or more values, all in the
// form of page.values, or nil if they have no bounds. Readers skip row groups by their
// bounds, so a wrong one hides rows.
type boundsFunc func(values []byte) (low, high []byte)

var (
	wholeTextBounds = textBounds(math.MaxInt)
	boundsByKind    = map[parquet.Kind]boundsFunc{
		parquet.Boolean:   fixedBounds(1, 0),
		parquet.Int32:     int32Bounds,
		parquet.Int64:     int64Bounds,
		parquet.Float:     floatBounds,
		parquet.Double:    doubleBounds,
		parquet.ByteArray: textBounds(maxBoundBytes),
	}
)

func boundsFor(t parquet.Type) boundsFunc {
	if t.Kind() != parquet.FixedLenByteArray {
		return boundsByKind[t.Kind()]
	}
	if logical := t.LogicalType(); logical != nil {
		if _, signed := logical.Value.(*format.DecimalType); signed {
			return fixedBounds(t.Length(), 0x80)
		}
	}
	return fixedBounds(t.Length(), 0)
}

func noBounds([]byte) (low, high []byte) { return nil, nil }

func int32Bounds(values []byte) (_, _ []byte) {
	low, high := int32(math.MaxInt32), int32(math.MinInt32)
	for ; len(values) >= 4; values = values[4:] {
		v := int32(le.Uint32(values))
		low, high = min(low, v), max(high, v)
	}
	return parquet.Int32Value(low).Bytes(), parquet.Int32Value(high).Bytes()
}

func int64Bounds(values []byte) (_, _ []byte) {
	low, high := int64(math.MaxInt64), int64(math.MinInt64)
	for ; len(values) >= 8; values = values[8:] {
		v := int64(le.Uint64(values))
		low, high = min(low, v), max(high, v)
	}
	return parquet.Int64Value(low).Bytes(), parquet.Int64Value(high).Bytes()
}

func floatBounds(values []byte) (_, _ []byte) {
	low, high := float32(math.Inf(+1)), float32(math.Inf(-1))
	for ; len(values) >= 4; values = values[4:] {
		v := math.Float32frombits(le.Uint32(values))
		low, high = min(low, v), max(high, v)
	}
	return encodeFloats(low, high, parquet.FloatValue)
}

func doubleBounds(values []byte) (_, _ []byte) {
	low, high := math.Inf(+1), math.Inf(-1)
	for ; len(values) >= 8; values = values[8:] {
		v := math.Float64frombits(le.Uint64(values))
		low, high = min(low, v), max(high, v)
	}
	return encodeFloats(low, high, parquet.DoubleValue)
}

// encodeFloats gives zero the sign that makes it a bound of both zeros. With a NaN there
// are no bounds: DuckDB, Polars and Spark take it for the largest number.
func encodeFloats[F float32 | float64](low, high F, value func(F) parquet.Value) (_, _ []byte) {
	if math.IsNaN(float64(low)) {
		return nil, nil
	}
	if low == 0 {
		low = F(math.Copysign(0, -1))
	}
	if high == 0 {
		high = 0
	}
	return value(low).Bytes(), value(high).Bytes()
}

// fixedBounds orders big-endian numbers. sign is their sign bit, if they have one.
func fixedBounds(size int, sign byte) boundsFunc {
	return func(values []byte) (low, high []byte) {
		less := func(a, b []byte) bool { return a[0]^sign < b[0]^sign || a[0] == b[0] && bytes.Compare(a, b) < 0 }
		for low, high = values[:size], values[:size]; len(values) >= size; values = values[size:] {
			if v := values[:size]; less(high, v) {
				high = v
			} else if less(v, low) {
				low = v
			}
		}
		return low, high
	}
}

func textBounds(longest int) boundsFunc {
	return func(values []byte) (low, high []byte) {
		for len(values) > 0 {
			v := values[:4+le.Uint32(values)]
			switch values = values[len(v):]; {
			case len(v)-4 > longest:
				return nil, nil
			case low == nil:
				low, high = v, v
			case initial(low) < initial(v) && initial(v) < initial(high):
			case bytes.Compare(v[4:], high[4:]) > 0:
				high = v
			case bytes.Compare(v[4:], low[4:]) < 0:
				low = v
			}
		}
		return low, high
	}
}

// initial is the first byte of a byte array, which decides most comparisons, or else -1.
func initial(v []byte) int {
	if len(v) > 4 {
		return int(v[4])
	}
	return -1
}
