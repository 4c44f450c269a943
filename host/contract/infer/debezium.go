package infer

import (
	"slices"
	"strconv"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// unwrap returns the table rows inside change events, with the schema of the
// newest if they carry one. Other records stay as they are.
func (r *Result) unwrap(rows []row) (_ []row, schema value.Value) {
	images, events := imagesOf(rows, "after")
	if len(images) == 0 {
		images, _ = imagesOf(rows, "before")
	}
	if len(images) == 0 || 2*events <= count(rows, func(r row) bool { return r.value.Kind() != value.Null }) {
		return rows, nil
	}
	r.Contract.Envelope = "debezium"
	r.guess("", `These are change events of Debezium; the columns are those of "after". Use mode = "upsert" to mirror the table.`)
	for _, row := range slices.Backward(rows) {
		if schema = declaration(row.value.Field("schema"), "after"); schema != nil {
			return images, schema
		}
	}
	r.guess("", `They carry no schema, so a date looks like an int64 and a decimal like a string. Correct such types, and set decimals = "base64" or "text".`)
	return images, nil
}

func imagesOf(rows []row, image string) (images []row, events int) {
	for _, r := range rows {
		event := payloadOf(r.value)
		if !isChange(event) {
			continue
		}
		if events++; event.Field(image).Kind() == value.Object {
			images = append(images, row{payloadOf(r.key), event.Field(image)})
		}
	}
	return images, events
}

func isChange(v value.Value) bool {
	return slices.Contains([]string{"c", "r", "u", "d", "t", "m"}, v.Field("op").Text()) && (v.Field("after") != nil || v.Field("before") != nil)
}

// payloadOf looks into what Kafka Connect writes with schemas.enable.
func payloadOf(v value.Value) value.Value {
	if v.Field("schema") == nil || v.Field("payload") == nil {
		return v
	}
	var t value.Tree
	t.Described(v.Field("payload"), v.Field("schema"))
	return t.Root()
}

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
		return []choice{{Type: logical, remark: "Each value brings its own scale, so this one is a guess."}}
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

func isUnchanged(v value.Value) bool { return v.Text() == "__debezium_unavailable_value" }

// noteDecimals says how decimals are written where one was seen as text.
func (r *Result) noteDecimals(c spec.Column, seen []value.Value) {
	if r.Contract.Envelope != "" && c.Type.Kind == sdk.TypeDecimal && slices.ContainsFunc(seen, is(value.String)) {
		r.Contract.Decimals = "text"
	}
}
