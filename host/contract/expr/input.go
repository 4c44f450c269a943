package expr

import (
	"math/big"
	"strconv"
	"strings"
	"time"

	"cel.dev/cel-go/common/types"

	"github.com/twg-io/twg/host/contract/column"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// OfColumn copies value i of a column. With keepLocal, Store gives dates and local
// times back as local times; otherwise they become instants in UTC.
func OfColumn(b *column.Buffer, i int, keepLocal bool) Val {
	if b.IsNull(i) {
		return types.NullValue
	}
	switch t := b.Type(); t.Kind {
	case sdk.TypeBool:
		return types.Bool(b.Raw(i)[0] != 0)
	case sdk.TypeInt32, sdk.TypeInt64:
		return types.Int(b.Int(i))
	case sdk.TypeFloat32: // so that the float32 0.1 equals the literal 0.1
		return double(strconv.FormatFloat(b.Float(i), 'g', -1, 32))
	case sdk.TypeFloat64:
		return types.Double(b.Float(i))
	case sdk.TypeDecimal:
		return decimal{new(big.Rat).SetFrac(b.Unscaled(i).BigInt(), powerOfTen(t.Scale))}
	case sdk.TypeString:
		return types.String(b.Raw(i))
	case sdk.TypeDate, sdk.TypeTimestamp:
		return timestampOfColumn(b, i, keepLocal)
	case sdk.TypeTime:
		return types.Duration{Duration: time.Duration(b.Int(i)) * time.Microsecond}
	case sdk.TypeList:
		return listOfColumn(b, i, keepLocal)
	case sdk.TypeStruct:
		return structOfColumn(b, i, keepLocal)
	}
	return ofRaw(b.Type().Kind, b.Raw(i))
}

func ofRaw(kind sdk.TypeKind, raw []byte) Val {
	var t value.Tree
	if kind == sdk.TypeUUID {
		t.UUID(raw)
	} else if kind == sdk.TypeBytes {
		t.Bytes(raw)
	} else if err := t.JSON(raw); err != nil {
		return types.WrapErr(err)
	}
	return Of(t.Root())
}

func listOfColumn(b *column.Buffer, i int, keepLocal bool) Val {
	var elements []Val
	for j, end := b.Elements(i); j < end; j++ {
		elements = append(elements, OfColumn(b.Child(0), j, keepLocal))
	}
	return types.NewRefValList(types.DefaultTypeAdapter, elements)
}

func structOfColumn(b *column.Buffer, i int, keepLocal bool) Val {
	fields := map[Val]Val{}
	for j, f := range b.Type().Fields {
		fields[types.String(f.Name)] = OfColumn(b.Child(j), i, keepLocal)
	}
	return types.NewRefValMap(types.DefaultTypeAdapter, fields)
}

// Of is v in CEL. It is valid as long as v is.
func Of(v value.Value) Val {
	switch v.Kind() {
	case value.Bool:
		return types.Bool(v.Bool())
	case value.Number, value.Float:
		if n, ok := v.Int(); ok {
			return types.Int(n)
		}
		if v.Kind() == value.Float {
			return double(v.Text())
		}
		return number(v.Text())
	case value.String, value.UUID:
		return types.String(strings.Clone(v.Spelling()))
	case value.Bytes:
		return types.Bytes(v.Text())
	case value.Date, value.Timestamp:
		return types.Timestamp{Time: v.UTC()}
	case value.Time:
		return types.Duration{Duration: time.Duration(v.UTC().UnixNano())}
	case value.List:
		return listOf(v)
	case value.Object:
		return &object{v: v, member: Of}
	}
	return types.NullValue
}

// number is a double if that is spelled with the same digits, and otherwise a decimal.
func number(text string) Val {
	const surelyKept = 15
	near := double(text)
	if len(text) <= surelyKept && !strings.ContainsAny(text, "eE") {
		return near
	}
	if exact := parseDecimal(text); exact.Equal(near) != types.True {
		return exact
	}
	return near
}

func double(number string) Val {
	f, _ := strconv.ParseFloat(number, 64) // infinite if too large
	return types.Double(f)
}

func listOf(v value.Value) Val {
	var elements []Val
	for m := range v.Members() {
		elements = append(elements, Of(m))
	}
	return types.NewRefValList(types.DefaultTypeAdapter, elements)
}
