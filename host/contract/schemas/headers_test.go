package schemas

import (
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

const valueID, keyID = "__value_schema_id", "__key_schema_id"

func guid(id int) string { return "\x01" + string(schemaregistry.GUID(id)) }

func (w *world) valuesWith(name, id string, values ...string) []string {
	return w.convert(values, func(b []byte) *frame.Record {
		return &frame.Record{Value: b, Headers: []frame.Header{{Name: name, Value: []byte(id)}}}
	})
}

func (w *world) tombstonesWith(name, id string, keys ...string) []string {
	return w.convert(keys, func(b []byte) *frame.Record {
		return &frame.Record{Key: b, Headers: []frame.Header{{Name: name, Value: []byte(id)}}}
	})
}

// fiveNumbers is a schema whose records can look like a prefix.
var fiveNumbers = record("R", `{"name":"a","type":"int"},{"name":"b","type":"int"},{"name":"c","type":"int"},{"name":"d","type":"int"}`, idField)

func (w *world) loadFramed(framing string) {
	c := avroByID
	c.Schema.Framing = framing
	w.must(w.load(c))
}

func TestSchemaIDsInHeaders(t *testing.T) {
	for name, c := range map[string]struct{ framing, header, id, value, want string }{
		"guid":          {"header", valueID, guid(1), "\x02", "1 null"},
		"number":        {"header", valueID, header(1), "\x02", "1 null"},
		"like a prefix": {"header", valueID, guid(2), "\x00\x00\x00\x00\x02", `1 {"a":0,"b":0,"c":0,"d":0}`},
		"cut short":     {"header", valueID, guid(1)[:16], "\x02", "decode: its header __value_schema_id holds no*"},
		"the key's":     {"header", keyID, guid(2), header(1) + "\x02", "1 null"},
		"stale":         {"", valueID, guid(9), header(2) + "\x00\x00\x00\x00\x04", "2 {*"},
		"not asked for": {"", valueID, guid(2), "\x00\x02\x02\x02\x02", `decode: its schema id is in a header; set framing = "header"*`},
		"Apicurio's":    {"", "apicurio.value.globalId", "12345678", "\x00\x02\x02\x02\x02", "decode: its schema id is in one of Apicurio's*"},
	} {
		t.Run(name, func(t *testing.T) {
			withPin(t, func(w *world) {
				w.register("s", "", fiveNumbers)
				w.loadFramed(c.framing)
				w.expect(w.valuesWith(c.header, c.id, c.value), c.want)
			})
		})
	}
}

func TestAKeysHeaderCountsOnlyIfAskedFor(t *testing.T) {
	withPin(t, func(w *world) {
		w.expect(w.tombstonesWith(keyID, guid(1), "2"), w.tombstones("2")...)
		w.loadFramed("header")
		w.expect(w.tombstonesWith(keyID, guid(1), "2"), w.tombstones("25")...) // in Avro
	})
}

func TestAHeaderHasTheMessageIndexes(t *testing.T) {
	w := &world{T: t}
	const text = `syntax = "proto3"; message A { string s = 1; } message B { int64 id = 1; }`
	w.register("t-value", "PROTOBUF", text)
	for _, s := range []spec.Schema{registered, {File: w.file("b.proto", text)}} {
		s.Message, s.Framing = "B", "header"
		w.must(w.load(spec.Contract{Format: spec.Protobuf, Schema: s, PrimaryKey: []string{"id"}}))
		w.expect(w.valuesWith(valueID, guid(1)+"\x02\x02", "\x08\x07", ""), "7 null", "0 null")
		w.expect(w.values(header(1)+"\x02\x02\x08\x07"), "7 null")
		w.expect(w.valuesWith(valueID, guid(1), "\x08\x07"), "decode: the record's message indexes*")
	}
}
