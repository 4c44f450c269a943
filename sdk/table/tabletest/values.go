package tabletest

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/decimal128"

	"github.com/twg-io/twg/sdk"
)

func appendValue(builder array.Builder, t sdk.Type, v any) {
	if v == nil {
		builder.AppendNull()
		return
	}
	switch b := builder.(type) {
	case *array.ListBuilder:
		b.Append(true)
		for _, e := range v.([]any) {
			appendValue(b.ValueBuilder(), *t.Elem, e)
		}
	case *array.StructBuilder:
		b.Append(true)
		for i, f := range t.Fields {
			appendValue(b.FieldBuilder(i), f.Type, v.(map[string]any)[f.Name])
		}
	case *array.FixedSizeBinaryBuilder:
		b.Append(must(hex.DecodeString(strings.ReplaceAll(v.(string), "-", ""))))
	case *array.Decimal128Builder:
		b.Append(decimal(fmt.Sprint(v), t.Scale))
	case *array.Time64Builder:
		clock := strings.Replace(strings.Replace(spell(t, v), ":", "h", 1), ":", "m", 1) + "s"
		b.Append(arrow.Time64(must(time.ParseDuration(clock)).Microseconds()))
	case *array.TimestampBuilder:
		at := must(time.Parse(time.RFC3339, zoned(spell(t, v))))
		b.Append(must(arrow.TimestampFromTime(at, b.Type().(*arrow.TimestampType).Unit)))
	default:
		must(0, b.AppendValueFromString(spell(t, v)))
	}
}

var layouts = map[sdk.TypeKind]string{
	sdk.TypeDate: time.DateOnly, sdk.TypeTime: "15:04:05.999999", sdk.TypeTimestamp: time.RFC3339Nano,
}

func spell(t sdk.Type, v any) string {
	switch v := v.(type) {
	case time.Time:
		return v.Format(layouts[t.Kind])
	case []byte, []any, map[string]any:
		return strings.Trim(string(must(json.Marshal(v))), `"`)
	}
	return fmt.Sprint(v)
}

func zoned(timestamp string) string {
	if strings.ContainsAny(timestamp[len(time.DateOnly):], "Z+-") {
		return timestamp
	}
	return timestamp + "Z"
}

func decimal(text string, scale int) decimal128.Num {
	r, ok := new(big.Rat).SetString(fmt.Sprintf("%se%d", text, scale))
	if !ok || !r.IsInt() {
		panic(fmt.Sprintf("%s is no decimal of scale %d", text, scale))
	}
	return decimal128.FromBigInt(r.Num())
}
