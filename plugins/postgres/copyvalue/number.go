package copyvalue

import (
	"bytes"
	"math"
	"slices"
	"strconv"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

var numbers = []sdk.TypeKind{sdk.TypeInt32, sdk.TypeInt64, sdk.TypeFloat32, sdk.TypeFloat64, sdk.TypeDecimal}

func toNumber(from sdk.Type, to Type) Encoder {
	if !slices.Contains(numbers, from.Kind) {
		return nil
	}
	switch to.OID {
	case pgtype.Int2OID:
		return toInteger(16)
	case pgtype.Int4OID:
		return toInteger(32)
	case pgtype.Int8OID:
		return toInteger(64)
	case pgtype.Float4OID:
		return appendFloat4
	case pgtype.Float8OID:
		return appendFloat8
	}
	return toNumeric(to)
}

func toInteger(bits int) Encoder {
	unused := 64 - bits
	return func(dst []byte, a arrow.Array, i int) ([]byte, error) {
		n, ok := integer(a, i)
		if !ok || n<<unused>>unused != n {
			return nil, misfit("it is not an integer of %d bits", bits)
		}
		return be.AppendUint64(dst, uint64(n<<unused))[:len(dst)+bits/8], nil
	}
}

func integer(a arrow.Array, i int) (int64, bool) {
	switch a := a.(type) {
	case *array.Int64:
		return a.Value(i), true
	case *array.Int32:
		return int64(a.Value(i)), true
	case *array.Float32:
		return whole(float64(a.Value(i)))
	case *array.Float64:
		return whole(a.Value(i))
	}
	n, err := strconv.ParseInt(string(shortest(appendDigits(nil, a, i))), 10, 64)
	return n, err == nil
}

func whole(f float64) (int64, bool) {
	return int64(f), f == math.Trunc(f) && -0x1p63 <= f && f < 0x1p63
}

func appendFloat4(dst []byte, a arrow.Array, i int) ([]byte, error) {
	if a, ok := a.(*array.Float32); ok {
		return be.AppendUint32(dst, math.Float32bits(a.Value(i))), nil
	}
	f, err := float(a, i, 32)
	return be.AppendUint32(dst, math.Float32bits(float32(f))), err
}

func appendFloat8(dst []byte, a arrow.Array, i int) ([]byte, error) {
	if a, ok := a.(*array.Float64); ok {
		return be.AppendUint64(dst, math.Float64bits(a.Value(i))), nil
	}
	f, err := float(a, i, 64)
	return be.AppendUint64(dst, math.Float64bits(f)), err
}

// float converts a number that will read back with the same digits.
func float(a arrow.Array, i, bits int) (float64, error) {
	digits := string(shortest(appendDigits(nil, a, i)))
	f, err := strconv.ParseFloat(digits, bits)
	if err != nil || strconv.FormatFloat(f, 'f', -1, bits) != digits {
		return 0, misfit("a float of %d bits would round it", bits)
	}
	return f, nil
}

// appendDigits writes a number without an exponent, or NaN, +Inf or -Inf.
func appendDigits(dst []byte, a arrow.Array, i int) []byte {
	switch a := a.(type) {
	case *array.Int32:
		return strconv.AppendInt(dst, int64(a.Value(i)), 10)
	case *array.Int64:
		return strconv.AppendInt(dst, a.Value(i), 10)
	case *array.Float32:
		return strconv.AppendFloat(dst, float64(a.Value(i)), 'f', -1, 32)
	case *array.Float64:
		return strconv.AppendFloat(dst, a.Value(i), 'f', -1, 64)
	}
	return appendDecimal(dst, a.(*array.Decimal128), i)
}

func appendDecimal(dst []byte, a *array.Decimal128, i int) []byte {
	n := a.Value(i)
	if n.Sign() < 0 {
		dst, n = append(dst, '-'), n.Negate()
	}
	start := len(dst)
	if n.HighBits() == 0 {
		dst = strconv.AppendUint(dst, n.LowBits(), 10)
	} else {
		dst = append(dst, n.BigInt().String()...)
	}
	scale := int(a.DataType().(*arrow.Decimal128Type).Scale)
	if scale == 0 {
		return dst
	}
	for len(dst)-start <= scale {
		dst = slices.Insert(dst, start, '0')
	}
	return slices.Insert(dst, len(dst)-scale, '.')
}

// shortest drops the zeros that end a fraction.
func shortest(digits []byte) []byte {
	if bytes.IndexByte(digits, '.') < 0 {
		return digits
	}
	return bytes.TrimRight(bytes.TrimRight(digits, "0"), ".")
}
