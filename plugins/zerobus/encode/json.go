package encode

import (
	"encoding/base64"
	"fmt"
	"math"
	"strconv"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

// appendObject leaves nulls out.
func appendObject(dst []byte, fields []field, row []cell) (_ []byte, err error) {
	dst = append(dst, '{')
	for i := 0; i < len(fields) && err == nil; i++ {
		if f, c := &fields[i], &row[fields[i].index]; !c.null || f.NotNull {
			dst, _ = jsontext.AppendQuote(separate(dst), f.Name) // it came as JSON
			dst, err = f.appendJSON(append(dst, ':'), c)
		}
	}
	return append(dst, '}'), err
}

func (f *field) appendArray(dst []byte, items []cell) (_ []byte, err error) {
	dst = append(dst, '[')
	for i := 0; i < len(items) && err == nil; i++ {
		dst, err = f.appendJSON(separate(dst), &items[i])
	}
	return append(dst, ']'), err
}

func separate(dst []byte) []byte {
	if last := dst[len(dst)-1]; last == '{' || last == '[' {
		return dst
	}
	return append(dst, ',')
}

func (f *field) appendJSON(dst []byte, c *cell) ([]byte, error) {
	if err := f.check(c); err != nil || c.null {
		return append(dst, "null"...), err
	}
	switch f.Type.Kind {
	case delta.Array:
		return f.members[0].appendArray(dst, c.items)
	case delta.Struct:
		return appendObject(dst, f.members, c.items)
	case delta.Boolean:
		return strconv.AppendBool(dst, c.n != 0), nil
	case delta.Float, delta.Double:
		return f.appendFloat(dst, c.f)
	case delta.Binary:
		return append(base64.StdEncoding.AppendEncode(append(dst, '"'), []byte(c.s)), '"'), nil
	case delta.String, delta.Decimal, delta.Variant:
		return jsontext.AppendQuote(dst, c.s)
	}
	return strconv.AppendInt(dst, c.n, 10), nil
}

func (f *field) appendFloat(dst []byte, v float64) ([]byte, error) {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return dst, &Misfit{f.Name, fmt.Sprintf(`has %v, which needs encoding = "proto"`, v)}
	}
	return strconv.AppendFloat(dst, v, 'g', -1, 64), nil
}
