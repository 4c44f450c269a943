package column

import (
	"bytes"
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func (b *Buffer) Type() *sdk.Type { return &b.typ }
func (b *Buffer) Len() int        { return b.n }
func (b *Buffer) Nulls() int      { return len(b.nulls) }

// Child holds a field of a struct, or (0) the elements of a list.
func (b *Buffer) Child(i int) *Buffer { return b.children[i] }

// Elements is where list i lies in the child.
func (b *Buffer) Elements(i int) (from, to int) { return int(b.offsets[i]), int(b.offsets[i+1]) }

func (b *Buffer) IsNull(i int) bool {
	if n := len(b.nulls); n == 0 || b.nulls[n-1] < i {
		return false
	}
	_, found := slices.BinarySearch(b.nulls, i)
	return found
}

// Raw is the bytes of a value that is neither a list nor a struct.
func (b *Buffer) Raw(i int) []byte {
	if b.width == varies {
		return b.data[b.offsets[i]:b.offsets[i+1]]
	}
	return b.data[i*b.width : (i+1)*b.width]
}

// Int is an integer, or the number behind a date, time or timestamp.
func (b *Buffer) Int(i int) int64 {
	if b.width == 4 {
		return int64(int32(native.Uint32(b.data[4*i:])))
	}
	return int64(native.Uint64(b.data[8*i:]))
}

func (b *Buffer) Float(i int) float64 {
	if b.width == 4 {
		return float64(math.Float32frombits(native.Uint32(b.Raw(i))))
	}
	return math.Float64frombits(native.Uint64(b.data[8*i:]))
}

// Unscaled is the digits of a decimal.
func (b *Buffer) Unscaled(i int) decimal128.Num {
	raw := b.Raw(i)
	return decimal128.New(int64(native.Uint64(raw[8:])), native.Uint64(raw))
}

// UTC is a date or timestamp.
func (b *Buffer) UTC(i int) time.Time {
	n, per := b.Int(i), value.PerSecond(b.typ.Unit)
	if b.typ.Kind == sdk.TypeDate {
		n *= secondsPerDay
	}
	return time.Unix(n/per, n%per*(1e9/per)).UTC()
}

// Ordered reports whether Compare takes values of that kind.
func Ordered(k sdk.TypeKind) bool {
	return kinds[k].width >= 4 && k != sdk.TypeUUID || k == sdk.TypeString
}

// Bound returns a test of value i of another buffer against b's first. It fails if their
// comparison has the sign beyond, or one of them is NaN.
func (b *Buffer) Bound(beyond int) func(other *Buffer, i int) bool {
	switch b.typ.Kind {
	case sdk.TypeFloat32, sdk.TypeFloat64:
		side, limit := float64(beyond), b.Float(0)*float64(beyond)
		return func(o *Buffer, i int) bool { return o.Float(i)*side <= limit }
	case sdk.TypeDecimal:
		return func(o *Buffer, i int) bool { return o.Unscaled(i).Cmp(b.Unscaled(0)) != beyond }
	case sdk.TypeString:
		return func(o *Buffer, i int) bool { return bytes.Compare(o.Raw(i), b.Raw(0)) != beyond }
	}
	limit := b.Int(0)
	return func(o *Buffer, i int) bool { return cmp.Compare(o.Int(i), limit) != beyond }
}
