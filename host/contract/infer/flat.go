package infer

import (
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// unwrapFlat is unwrap for Kafka Connect's rows. Other records stay as they are.
func (r *Result) unwrapFlat(rows []row) (_ []row, schema value.Value) {
	payloads, schema := payloadsOf(rows)
	flattened := slices.ContainsFunc(payloads, row.isFlattened) || strings.HasSuffix(schema.Field("name").Text(), ".Value")
	payloads = slices.DeleteFunc(payloads, row.deletes)
	if r.Contract.Format != spec.JSON || !slices.ContainsFunc(payloads, row.isObject) || !flattened && 2*count(rows, row.isDescribed) <= len(rows) {
		return rows, nil
	}
	r.Contract.Envelope, r.mirrors = spec.Connect, flattened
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
		payloads = append(payloads, row{key: payloadOf(r.key), value: r.value})
	}
	return payloads, newest
}

func (r row) isDescribed() bool {
	return r.value.Wrapped() && r.value.Field("schema").Field("type").Text() == "struct"
}

// isFlattened looks for either way in which Debezium's transform tells of deletes.
func (r row) isFlattened() bool {
	return r.value.Field(spec.DeletedField) != nil || r.value.Kind() == value.Null && r.key.Kind() == value.Object
}

func (r row) deletes() bool {
	return r.value.Kind() == value.Null || spell(r.value.Field(spec.DeletedField)) == "true"
}
