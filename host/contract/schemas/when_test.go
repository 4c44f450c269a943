package schemas

import (
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func TestWhenWaitsForAKeyThatMayDecideBesideAPlaceholder(t *testing.T) {
	row := record("Row", idField, `{"name":"b","type":"bytes"}`)
	event := record("Event", `{"name":"before","type":["null",`+row+`]}`, `{"name":"after","type":["null","Row"]}`, `{"name":"op","type":"string"}`)
	for when, want := range map[string]string{
		"size(value.after.b) > 9 || key.id == 1": `1 unchanged null keeping ["b"]`,
		"size(value.after.b) > 9 && key.id == 1": "contract: it needs a value that is unchanged*",
	} {
		w, c := &world{T: t}, avroByID
		update := []string{w.register("t-value", "", event) + "\x00\x02\x02\x04??\x02u"}
		c.Envelope, c.Placeholder, c.When = "debezium", "??", when
		w.must(w.load(c))
		key := w.register("t-key", "", record("Key", idField)) + "\x02"
		w.expect(w.convert(update, func(b []byte) *frame.Record { return &frame.Record{Key: []byte(key), Value: b} }), want)
	}
}

func TestAnUnreadableKeyDoesNotGetARecordDropped(t *testing.T) {
	for _, c := range []struct{ first, second, filter, want string }{
		{"key.id == 1", "", "false", "decode: the key cannot be read*"},
		{"key.id == 1", "", "", "1 null"},
		{"key.id == 1", "true", "false", "delete*"},
		{"key.id == 1 && value.id == 2", "", "false", "delete*"},
	} {
		withPin(t, func(w *world) {
			first, second := avroByID, avroByID
			first.When, second.When, second.Filter = c.first, c.second, c.filter
			w.must(w.load(first, second))
			withCutKey := func(b []byte) *frame.Record { return &frame.Record{Key: []byte(header(1)), Value: b} }
			w.expect(w.convert([]string{header(1) + "\x02"}, withCutKey), c.want)
		})
	}
}

func TestAForgottenFramingDoesNotGetARecordDropped(t *testing.T) {
	withPin(t, func(w *world) {
		first, rest := avroByID, avroByID
		first.When, rest.Filter, rest.Schema.Framing = "value.id == 1", "false", "header"
		w.must(w.load(first, rest))
		w.expect(w.valuesWith(valueID, guid(1), "\x02"), "decode: its schema id is in a header*")

		first.Schema, rest.Schema = spec.Schema{File: w.file("r.avsc", record("R", idField))}, registered
		w.must(w.load(first, rest))
		w.expect(w.values(header(1)+"\x02"), "decode: *")
	})
}

func TestAnUnreadableKeyDoesNotGetATombstoneDropped(t *testing.T) {
	withPin(t, func(w *world) {
		first := avroByID
		first.When = "value.id == 1"
		anyKey := spec.Column{Column: sdk.Column{Name: "k", Type: sdk.Type{Kind: sdk.TypeBytes}}, From: "key"}
		w.must(w.load(first, spec.Contract{Filter: "false", PrimaryKey: []string{"k"}, Columns: []spec.Column{anyKey}}))
		w.expect(w.tombstones(header(1)), "decode: *")
	})
}
