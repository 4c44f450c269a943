package infer

import (
	"fmt"
	"strconv"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

func declaration(schema value.Value, name string) value.Value {
	for f := range schema.Field("fields").Members() {
		if f.Field("field").Text() == name {
			return f
		}
	}
	return nil
}

var connectTypes = map[string]sdk.TypeKind{
	"boolean": sdk.TypeBool, "int8": sdk.TypeInt32, "int16": sdk.TypeInt32, "int32": sdk.TypeInt32, "int64": sdk.TypeInt64,
	"float": sdk.TypeFloat32, "double": sdk.TypeFloat64, "string": sdk.TypeString, "bytes": sdk.TypeBytes,
}

// declaredTypes are what a schema says, which holds beyond the sample too.
func declaredTypes(d value.Value) []choice {
	name, kind := d.Field("name").Text(), d.Field("type").Text()
	switch logical, known := derive.Connect(name, parameter(d, "connect.decimal.precision"), parameter(d, "scale")); {
	case name == value.VariableScaleDecimal:
		return widestDecimals(logical.Scale, "Each value brings its own scale, so this one is a guess.")
	case name == value.ConnectDecimal:
		return declaredDecimals(logical, parameter(d, "connect.decimal.precision"), parameter(d, "scale"))
	case logical.Kind == sdk.TypeTime:
		return []choice{{Type: logical}, plain(sdk.TypeString, "Text, because not all are times of a day in microseconds.")}
	case known:
		return []choice{{Type: logical}}
	case kind == "array":
		return listsOf(declaredTypes(d.Field("items")))
	case kind == "struct" || kind == "map":
		return []choice{plain(sdk.TypeJSON, "")}
	case connectTypes[kind] != "":
		return []choice{plain(connectTypes[kind], "")}
	}
	return nil
}

func declaredDecimals(nearest sdk.Type, precision, scale int) []choice {
	if precision > maxPrecision {
		return widestDecimals(min(scale, derive.AnyDecimal.Scale),
			fmt.Sprintf("The source has decimal(%d,%d), which is wider than a column can be. What does not fit is refused; json would take all.", precision, scale))
	}
	return append([]choice{{Type: nearest}}, widestDecimals(nearest.Scale, fmt.Sprintf("Not all values fit the latest schema's %s.", nearest))...)
}

// widestDecimals have every scale, the nearest first. They end with json, since a float would round later values.
func widestDecimals(scale int, remark string) (choices []choice) {
	for step := range maxPrecision + 1 {
		choices = append(choices, decimal(maxPrecision, max(scale+step, 0), remark), decimal(maxPrecision, max(scale-step, 0), remark))
	}
	return append(choices, plain(sdk.TypeJSON, "No decimal holds all of these values."))
}

func parameter(d value.Value, name string) int {
	n, _ := strconv.Atoi(d.Field("parameters").Field(name).Text()) // zero if it is not given
	return n
}

func listsOf(elements []choice) (lists []choice) {
	for _, e := range elements {
		lists = append(lists, choice{sdk.Type{Kind: sdk.TypeList, Elem: &e.Type}, e.counts, e.remark})
	}
	return lists
}

func declaredOptional(d value.Value) bool {
	optional := d.Field("optional")
	return optional.Kind() == value.Bool && optional.Bool()
}
