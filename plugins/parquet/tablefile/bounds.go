package tablefile

import (
	"bytes"
	"cmp"
	"math"

	"github.com/parquet-go/parquet-go"
)

// Readers skip row groups by their bounds, so a wrong bound hides rows. parquet-go
// orders wide decimals as unsigned, copies texts of any length into the footer, and
// passes over NaN, which DuckDB, Polars and Spark take for the largest number.

// maxBoundBytes is the longest text that a row group with bounds may have.
const maxBoundBytes = 128

// bounds are encoded as in a footer. Nil: there are none.
type bounds struct{ min, max []byte }

// valueRange finds the bounds of a column in one row group.
type valueRange struct {
	kind            parquet.Kind
	seen, unbounded bool
	low, high       float64
	bounds
}

func rangeFor(n parquet.Node) *valueRange {
	switch kind := n.Type().Kind(); {
	case n.Required(), kind == parquet.Boolean, kind == parquet.Int32, kind == parquet.Int64:
		return nil
	default:
		return &valueRange{kind: kind}
	}
}

func (r *valueRange) observe(values []parquet.Value) {
	for i := 0; i < len(values) && !r.unbounded; i++ {
		switch v := &values[i]; {
		case v.IsNull():
			continue
		case r.kind == parquet.Float:
			r.number(float64(v.Float()))
		case r.kind == parquet.Double:
			r.number(v.Double())
		case r.kind == parquet.ByteArray:
			r.encoded(v.ByteArray(), bytes.Compare)
		default:
			r.encoded(v.ByteArray(), compareSigned)
		}
		r.seen = true
	}
}

func (r *valueRange) number(f float64) {
	if !r.seen {
		r.low, r.high = f, f
	}
	r.low, r.high, r.unbounded = min(r.low, f), max(r.high, f), math.IsNaN(f)
}

func (r *valueRange) encoded(b []byte, compare func(a, b []byte) int) {
	switch {
	case len(b) > maxBoundBytes:
		r.unbounded = true
	case !r.seen:
		r.min, r.max = append([]byte{}, b...), append([]byte{}, b...)
	case compare(b, r.max) > 0:
		r.max = append(r.max[:0], b...)
	case compare(b, r.min) < 0:
		r.min = append(r.min[:0], b...)
	}
}

func compareSigned(a, b []byte) int {
	return cmp.Or(cmp.Compare(int8(a[0]), int8(b[0])), bytes.Compare(a, b))
}

// take returns the bounds, and begins the next row group.
func (r *valueRange) take() bounds {
	defer func() { *r = valueRange{kind: r.kind} }()
	switch {
	case !r.seen || r.unbounded:
		return bounds{}
	case r.kind == parquet.Float || r.kind == parquet.Double:
		return bounds{r.encodeNumber(r.low, -1), r.encodeNumber(r.high, +1)}
	}
	return r.bounds
}

// encodeNumber gives zero the sign that makes it a bound of both zeros.
func (r *valueRange) encodeNumber(f, side float64) []byte {
	if f == 0 {
		f = math.Copysign(0, side)
	}
	if r.kind == parquet.Float {
		return parquet.FloatValue(float32(f)).Bytes()
	}
	return parquet.DoubleValue(f).Bytes()
}
