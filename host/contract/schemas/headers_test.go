package schemas

import (
	"testing"
	"time"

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

func TestAHeaderNamesTheSchema(t *testing.T) {
	for name, c := range map[string]struct{ header, id, value, want string }{
		"guid":                   {valueID, guid(1), "\x02", "1 null"},
		"number":                 {valueID, header(1), "\x02", "1 null"},
		"like a prefix":          {valueID, guid(2), "\x00\x00\x00\x00\x02", `1 {"a":0,"b":0,"c":0,"d":0}`},
		"stale":                  {valueID, guid(2), header(1) + "\x04", "2 null"},
		"cut short":              {valueID, guid(1)[:16], "\x02", "decode: it does not begin*"},
		"the key's":              {keyID, guid(1), "\x02", "decode: it does not begin*"},
		"damaged, like Debezium": {valueID, guid(1), "\x00\x02\x02\x02\x02", "decode: *"},
		"Apicurio's":             {"apicurio.value.globalId", "12345678", "\x00\x02\x02\x02\x02", "decode: its schema id is in one of Apicurio's*"},
		"Apicurio's, stale":      {"apicurio.value.contentId", "12345678", header(1) + "\x02", "1 null"},
	} {
		t.Run(name, func(t *testing.T) {
			withPin(t, func(w *world) {
				w.register("s", "", fiveNumbers)
				w.expect(w.valuesWith(c.header, c.id, c.value), c.want)
			})
		})
	}
}

func TestAHeaderNamesTheKeysSchema(t *testing.T) {
	withPin(t, func(w *world) {
		w.expect(w.tombstonesWith(keyID, guid(1), "2", "25", header(1)+"2"), w.tombstones("25", "25", "25")...)
		w.expect(w.tombstonesWith("apicurio.key.globalId", "12345678", "2"), "decode: *")

		deaf := avroByID
		deaf.Schema.Framing = "prefix"
		w.must(w.load(deaf))
		w.expect(w.tombstonesWith(keyID, guid(1), "2", header(1)+"2"), w.tombstones("2", "25")...)
	})
}

func TestAHeaderHasTheMessageIndexes(t *testing.T) {
	w := &world{T: t}
	const text = `syntax = "proto3"; message A { string s = 1; } message B { int64 id = 1; }`
	w.register("t-value", "PROTOBUF", text)
	for _, s := range []spec.Schema{registered, {File: w.file("b.proto", text), Framing: "confluent"}} {
		s.Message = "B"
		w.must(w.load(spec.Contract{Format: spec.Protobuf, Schema: s, PrimaryKey: []string{"id"}}))
		w.expect(w.valuesWith(valueID, guid(1)+"\x02\x02", "\x08\x07", ""), "7 null", "0 null")
		w.expect(w.valuesWith(valueID, guid(1)+"\x00", header(1)+"\x02\x02\x08\x07"), "7 null")
		w.expect(w.valuesWith(valueID, guid(1), "\x08\x07"), "decode: the record's message indexes*")
	}
}

func TestAnUnknownGUIDRefusesOnlyWhatHasNoPrefix(t *testing.T) {
	for _, older := range []bool{false, true} {
		withPin(t, func(w *world) {
			w.fake.NoGUIDs = older
			for _, status := range []int{404, 404, 0} {
				w.fake.FailWith(status)
				w.expect(w.valuesWith(valueID, guid(9), header(1)+"\x02"), "waits: *")
				time.Sleep(time.Minute)
			}
			w.expect(w.valuesWith(valueID, guid(9), header(1)+"\x02", "\x02"),
				"1 null", `decode: registry "main": schema 74776720-6661-6b65-2069-642000000009: not found*`)
		})
	}
}
