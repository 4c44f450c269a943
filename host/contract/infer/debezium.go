package infer

import (
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

const noSchema = `They carry no schema, so a date looks like an int64 and a decimal like a string. Correct such types, and set decimals = "base64" or "text".`

// unwrap returns the table rows inside change events, with the schema of the
// newest if they carry one.
func (r *Result) unwrap(rows []row) (_ []row, schema value.Value) {
	images, events := imagesOf(rows, "after")
	if len(images) == 0 {
		images, _ = imagesOf(rows, "before")
	}
	if len(images) == 0 || 2*events <= count(rows, func(r row) bool { return r.value.Kind() != value.Null }) {
		return r.unwrapFlat(rows)
	}
	r.Contract.Envelope = spec.Debezium
	r.guess("", `These are change events of Debezium; the columns are those of "after". Use mode = "upsert" to mirror the table.`)
	if spellsObject(images[0].value) {
		return images, nil
	}
	for _, row := range slices.Backward(rows) {
		if schema = declaration(row.value.Field("schema"), "after"); schema != nil {
			return images, schema
		}
	}
	r.guess("", noSchema)
	return images, nil
}

func imagesOf(rows []row, image string) (images []row, events int) {
	deleted := false
	for _, r := range rows {
		event := payloadOf(r.value)
		if !isChange(event) {
			continue
		}
		op := event.Field("op").Text()
		deleted = deleted || op == "d" || op == "t"
		if events++; event.Field(image).Kind() == value.Object || spellsObject(event.Field(image)) {
			images = append(images, row{payloadOf(r.key), event.Field(image), op == "u" || deleted, r.record})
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

func isUnchanged(v value.Value) bool { return v.Text() == "__debezium_unavailable_value" }

// noteDecimals says how decimals are written where one was seen as text.
func (r *Result) noteDecimals(c spec.Column, seen []value.Value) {
	if r.Contract.Envelope != "" && c.Type.Kind == sdk.TypeDecimal && slices.ContainsFunc(seen, is(value.String)) {
		r.Contract.Decimals = "text"
	}
}
