package contract

import (
	"errors"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var errOutsideIdentity = errors.New("the delete does not carry this column, so the row stays: use the source table's primary key, or set REPLICA IDENTITY FULL on it")

// checkIdentity refuses a delete whose key Debezium has made up. PostgreSQL sends only
// the replica identity, and Debezium fills the other NOT NULL columns with zeros.
func (b *builder) checkIdentity(before value.Value) *verdict {
	for _, c := range b.keyInputs() {
		if !isFiller(before.At(c.path)) || !b.mayBeOfPostgres() {
			continue
		}
		if key, _ := b.reader.key(); key.Kind() == value.Object && key.At(c.path) == nil && b.onlyKey(before, key) {
			return refuse(sdk.RefusedByContract, c.Name, errOutsideIdentity)
		}
	}
	return b.reader.lacksSchema()
}

func (b *builder) mayBeOfPostgres() bool {
	return !b.debezium() || b.reader.root.Field("source").Field("connector").Text() == "postgresql"
}

// onlyKey reports whether a row says nothing beyond the record's key.
func (b *builder) onlyKey(row, key value.Value) bool {
	for m := range row.Members() {
		if m.Kind() != value.Null && !b.addedByFlattening(m.Name()) && key.Field(m.Name()) == nil && !isFiller(m) {
			return false
		}
	}
	return true
}

// isFiller recognizes the zero of any type, with or without a schema.
func isFiller(v value.Value) bool {
	if v.Kind() <= value.Null {
		return false
	}
	text := strings.Trim(string(v.AppendJSON(nil)), `"`)
	return strings.Trim(strings.TrimPrefix(text, "1970-01-01"), "0.:-TZ") == "" ||
		slices.Contains([]string{"false", "{}", "[]", "AA==", `{"scale":0,"value":"AA=="}`}, text)
}
