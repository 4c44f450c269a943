package table

import (
	"encoding/base64"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"github.com/twg-io/twg/sdk"
)

// AppendJSON appends value i of a column of type t. Decimals are numbers with all
// their digits, bytes are base64, times are RFC 3339, and floats that JSON lacks
// are "NaN", "Infinity" and "-Infinity".
func AppendJSON(dst []byte, t sdk.Type, column arrow.Array, i int) []byte {
	if column.IsNull(i) {
		return append(dst, "null"...)
	}
	switch a := column.(type) {
	case *array.Boolean:
		return strconv.AppendBool(dst, a.Value(i))
	case *array.Int32:
		return strconv.AppendInt(dst, int64(a.Value(i)), 10)
	case *array.Int64:
		return strconv.AppendInt(dst, a.Value(i), 10)
	case *array.Float32:
		return appendFloat(dst, float64(a.Value(i)), 32)
	case *array.Float64:
		return appendFloat(dst, a.Value(i), 64)
	case *array.Decimal128:
		return appendDecimal(dst, a.Value(i), t.Scale)
	case *array.String:
		if t.Kind == sdk.TypeJSON {
			return append(dst, a.Value(i)...)
		}
		return appendQuoted(dst, a.Value(i))
	case *array.List:
		return appendList(dst, *t.Elem, a, i)
	case *array.Struct:
		return appendStruct(dst, t.Fields, a, i)
	}
	return append(appendText(append(dst, '"'), t, column, i), '"')
}

func appendText(dst []byte, t sdk.Type, column arrow.Array, i int) []byte {
	switch a := column.(type) {
	case *array.Binary:
		return base64.StdEncoding.AppendEncode(dst, a.Value(i))
	case *array.FixedSizeBinary:
		b := a.Value(i)
		return fmt.Appendf(dst, "%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
	case *array.Date32:
		return time.Unix(int64(a.Value(i))*86400, 0).UTC().AppendFormat(dst, time.DateOnly)
	case *array.Time64:
		at := time.UnixMicro(int64(a.Value(i))).UTC()
		return at.AppendFormat(fmt.Appendf(dst, "%02d:", at.Unix()/3600), "04:05.999999")
	case *array.Timestamp:
		dst = a.Value(i).ToTime(units[t.Unit]).AppendFormat(dst, time.RFC3339Nano)
		if t.Local {
			return dst[:len(dst)-len("Z")]
		}
	}
	return dst
}

func appendFloat(dst []byte, f float64, bits int) []byte {
	switch abs := math.Abs(f); {
	case math.IsNaN(f):
		return append(dst, `"NaN"`...)
	case math.IsInf(f, 1):
		return append(dst, `"Infinity"`...)
	case math.IsInf(f, -1):
		return append(dst, `"-Infinity"`...)
	case abs != 0 && abs < 1e-6 || abs >= 1e21:
		return strconv.AppendFloat(dst, f, 'e', -1, bits)
	}
	return strconv.AppendFloat(dst, f, 'f', -1, bits)
}

func appendDecimal(dst []byte, n decimal128.Num, scale int) []byte {
	if n.Sign() < 0 {
		dst = append(dst, '-')
	}
	digits := n.Abs().BigInt().String()
	digits = strings.Repeat("0", max(0, scale+1-len(digits))) + digits
	point := len(digits) - scale
	if dst = append(dst, digits[:point]...); scale == 0 {
		return dst
	}
	return append(append(dst, '.'), digits[point:]...)
}

func appendQuoted(dst []byte, s string) []byte {
	dst = append(dst, '"')
	for _, c := range []byte(s) {
		switch {
		case c == '"' || c == '\\':
			dst = append(dst, '\\', c)
		case c == '\n':
			dst = append(dst, `\n`...)
		case c < ' ':
			dst = fmt.Appendf(dst, `\u%04x`, c)
		default:
			dst = append(dst, c)
		}
	}
	return append(dst, '"')
}

func appendList(dst []byte, elem sdk.Type, a *array.List, i int) []byte {
	dst = append(dst, '[')
	from, to := a.ValueOffsets(i)
	for j := from; j < to; j++ {
		if j > from {
			dst = append(dst, ',')
		}
		dst = AppendJSON(dst, elem, a.ListValues(), int(j))
	}
	return append(dst, ']')
}

func appendStruct(dst []byte, fields []sdk.Column, a *array.Struct, i int) []byte {
	dst = append(dst, '{')
	for j, f := range fields {
		if j > 0 {
			dst = append(dst, ',')
		}
		dst = AppendJSON(append(appendQuoted(dst, f.Name), ':'), f.Type, a.Field(j), i)
	}
	return append(dst, '}')
}
