package infer

import (
	"slices"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// unwrapFlat is unwrap for Kafka Connect's rows. Other records stay as they are.
func (r *Result) unwrapFlat(rows []row) (_ []row, schema value.Value) {
	payloads, schema := payloadsOf(rows)
	flattened := slices.ContainsFunc(payloads, row.isFlattened)
	payloads = slices.DeleteFunc(payloads, row.isNull)
	flattened = flattened || all(payloads, func(r row) bool { return r.value.Field(spec.DeletedField).Kind() == value.String })
	if r.Contract.Format != spec.JSON || !slices.ContainsFunc(payloads, row.hasFields) || !flattened && 2*count(rows, row.isDescribed) <= len(rows) {
		return rows, nil
	}
	r.Contract.Envelope = spec.Connect
	r.guess("", `Taken for rows of Kafka Connect. With mode = "upsert", a null or a true __deleted deletes its key.`)
	if schema == nil {
		r.guess("", noSchema)
	}
	return payloads, schema
}

func payloadsOf(rows []row) (payloads []row, newest value.Value) {
	for _, r := range rows {
		if r.isDescribed() {
			newest = r.value.Field("schema")
		}
		if r.value.Wrapped() && (r.isDescribed() || r.value.Field("schema").Kind() == value.Null) {
			r.value = payloadOf(r.value)
		}
		repeats := r.value.Field(spec.OpField).Text() == "u" || r.value.Field(spec.DeletedField).Text() == "true"
		payloads = append(payloads, row{payloadOf(r.key), r.value, repeats, r.record})
	}
	return payloads, newest
}

func (r row) isDescribed() bool {
	return r.value.Wrapped() && (r.value.Field("schema").Field("type").Text() == "struct" || r.isDescribedText())
}

func (r row) isDescribedText() bool {
	return r.value.Field("schema").Field("type").Text() == "string" && spellsObject(r.value.Field("payload"))
}

func (r row) hasFields() bool { return r.isObject() || spellsObject(r.value) }

// isFlattened recognizes a placeholder, and a delete as Debezium's transform writes it by default.
func (r row) isFlattened() bool {
	return slices.ContainsFunc(slices.Collect(r.value.Members()), isUnchanged) || r.isNull() && r.key.Kind() == value.Object
}

func (r row) isNull() bool { return r.value.Kind() == value.Null }
