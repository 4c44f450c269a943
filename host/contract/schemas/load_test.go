package schemas

import (
	"fmt"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const twoMessages = `syntax = "proto3"; package p; message Key { int64 id = 1; } message Row { string s = 1; int64 id = 2; }`

func TestRecordsThatAreNotTheContracts(t *testing.T) {
	withPin(t, func(w *world) {
		w.expect(w.values(`{"id":1}`, "\x00\x00", header(1), w.register("s", "", `"nonsense"`), w.register("s", "JSON", `{}`)+`{"id":1}`),
			"decode: it does not begin with a zero byte*", "decode: it does not begin*", `decode: field "id": the record ends too early*`,
			"decode: schema 2 is invalid*", "contract: the record is another kind of message: its format is json")
	})
}

func TestKeysHaveAFormatOfTheirOwn(t *testing.T) {
	withPin(t, func(w *world) {
		w.expect(w.tombstones(
			w.register("k", "", record("Key", idField))+"\x02", w.register("k", "", `"long"`)+"\x04",
			w.register("k", "PROTOBUF", twoMessages)+"\x00\x08\x03", w.register("k", "JSON", `{}`)+`{"id":4}`, `5`, `{"id":6}`,
		), "delete 1 null", "delete 2 null", "delete 3 null", "delete 4 null", "delete 5 null", "delete 6 null")
	})
}

func TestAWindowedCountHasAKeyWithASchema(t *testing.T) {
	const five = "\x00\x00\x00\x00\x00\x00\x00\x05"
	w, c := &world{T: t}, avroByID
	key := w.register("k", "", record("Key", idField)) + "\x02" + five
	c.Format, c.Keys.Window, c.PrimaryKey, c.Columns = spec.Int64, spec.TimeWindow, nil, nil
	for _, from := range []string{"key:/id", "window_start", "value"} {
		c.Columns = append(c.Columns, spec.Column{Column: sdk.Column{Name: from, Type: sdk.Type{Kind: sdk.TypeInt64}}, From: from})
	}
	w.must(w.load(c))
	w.expect(w.convert([]string{five}, func(v []byte) *frame.Record { return &frame.Record{Key: []byte(key), Value: v} }), "1 5 5 null")
}

func TestEachKindOfEventHasItsContract(t *testing.T) {
	w := &world{T: t}
	paid := w.register("Paid", "", record("Paid", idField, `{"name":"other","type":"int"}`))
	w.register("Sent", "", record("Sent", idField))
	w.register("Lost", "", record("Lost", idField))
	union := w.register("t-value", "", `["Paid","Sent","Lost"]`, "Paid", "Sent", "Lost")
	a, b := avroByID, avroByID
	a.Schema.Message, b.Schema.Message = "Paid", "Sent"
	w.must(w.load(a, b))
	w.expect(w.columns(), "id int64", "field_other int32", "other json?")
	w.expect(w.values(union+"\x02\x02", union+"\x00\x04\x06", paid+"\x08\x0a", union+"\x04\x02"),
		"2 3 null", "4 5 null", "1 null", `contract: the record is another kind of message: "Lost"`)
}

func TestSchemaFiles(t *testing.T) {
	w := &world{T: t}
	avro := spec.Schema{File: w.file("r.avsc", record("R", `{"name":"s","type":"string"}`, idField)), KeyFile: w.file("k.avsc", `"long"`)}
	protobuf := spec.Schema{File: w.file("r.proto", twoMessages), Message: "p.Row", KeyMessage: "p.Key"}
	for _, c := range []struct {
		format              spec.Format
		schema              spec.Schema
		framing, value, key string
	}{
		{spec.Avro, avro, "", "\x02x\x02", "\x02"},
		{spec.Avro, avro, "confluent", header(9) + "\x02x\x02", header(8) + "\x02"},
		{spec.Protobuf, protobuf, "none", "\x0a\x01x\x10\x01", "\x08\x01"},
		{spec.Protobuf, protobuf, "confluent", header(9) + "\x02\x02\x0a\x01x\x10\x01", header(9) + "\x00\x08\x01"},
	} {
		c.schema.Framing = c.framing
		w.must(w.load(spec.Contract{Format: c.format, Schema: c.schema, PrimaryKey: []string{"id"}}))
		w.expect(append(w.values(c.value), w.tombstones(c.key)...), `"x" 1 null`, "delete null 1 null")
	}
}

func TestImportsAreFoundFromTheRootOfTheirTree(t *testing.T) {
	w, root := &world{T: t}, t.TempDir()
	w.file(filepath.Join(root, "base/keys.proto"), twoMessages)
	file := w.file(filepath.Join(root, "shop/v1/m.proto"), `syntax = "proto3"; import "base/keys.proto"; message M { p.Key k = 1; }`)
	w.must(w.load(spec.Contract{Format: spec.Protobuf, Schema: spec.Schema{File: file}}))
	w.expect(w.columns(), "k struct(id int64)?", "other json?")
}

func TestFramedJSON(t *testing.T) {
	w := &world{T: t}
	w.register("types.json", "JSON", `{"$defs":{"day":{"type":"string","format":"date"}}}`)
	w.register("t-value", "JSON", `{"required":["id","day","loop"],"properties":{"id":{"type":"integer"},
		"day":{"oneOf":[{"type":"null"},{"$ref":"types.json#/$defs/day"}]},
		"kids":{"type":["array","null"],"items":{"$ref":"#"}},"loop":{"$ref":"#/properties/loop"}}}`, "types.json")
	w.must(w.load(spec.Contract{Schema: registered, PrimaryKey: []string{"id"}, DropOther: true}))
	w.expect(w.columns(), "id int64", "day date?", "kids list(json)?", "loop json?")
	w.expect(w.values(header(77)+`{"id":1,"day":"1969-07-20"}`, `{"id":2}`), `1 "1969-07-20" null null`, "2 null null null")
}

func TestJSONSchemaKeepsTheDigitsOfAConnectDecimal(t *testing.T) {
	w := &world{T: t}
	w.register("t-value", "JSON", `{"properties":{"d":{"type":"number","title":"org.apache.kafka.connect.data.Decimal","connect.parameters":{"scale":"2"}},
		"unscaled":{"type":"number","title":"org.apache.kafka.connect.data.Decimal"}}}`)
	w.must(w.load(spec.Contract{Schema: registered, DropOther: true}))
	w.expect(w.columns(), "d decimal(38,2)?", "unscaled decimal(38,18)?")
	w.expect(w.values(`{"d":12345678901234567.89}`), "12345678901234567.89 null")
}

func TestTextAndBytesOfOtherVersionsArriveAsTheyAre(t *testing.T) {
	for format, schema := range map[spec.Format]struct{ kind, text, record string }{
		spec.Avro:     {"", record("R", `{"name":"v","type":"%s"}`), "\x08abcd"},
		spec.Protobuf: {"PROTOBUF", `syntax = "proto3"; message R { %s v = 1; }`, "\x00\x0a\x04abcd"},
	} {
		for _, versions := range [][2]string{{"string", "bytes"}, {"bytes", "string"}} {
			for kind, want := range map[sdk.TypeKind]string{sdk.TypeString: `"abcd"`, sdk.TypeBytes: `"YWJjZA=="`} {
				w := &world{T: t}
				old := w.register("t-value", schema.kind, fmt.Sprintf(schema.text, versions[0]))
				w.register("t-value", schema.kind, fmt.Sprintf(schema.text, versions[1]))
				c := spec.Contract{Format: format, Schema: registered, DropOther: true, Columns: []spec.Column{{Column: sdk.Column{Name: "v", Type: sdk.Type{Kind: kind}}}}}
				c.Schema.Subject = "t-value"
				w.must(w.load(c))
				w.expect(w.values(old+schema.record), want)
			}
		}
	}
}

func TestInferFindsTheEnvelopeAndTheKey(t *testing.T) {
	w := &world{T: t}
	server := httptest.NewServer(&w.fake)
	defer server.Close()
	row := record("Value", idField, `{"name":"born","type":["null",{"type":"int","connect.name":"io.debezium.time.Date"}]}`)
	change := w.register("t-value", "", record("Envelope",
		`{"name":"before","type":["null",`+row+`]},{"name":"after","type":["null","Value"]},{"name":"op","type":"string"}`))
	w.register("t-key", "", record("Key", idField))
	c, notes, err := Infer(t.Context(), "a", spec.Schema{Registry: &spec.Registry{URL: server.URL}, Subject: "t-value"})
	w.must(err)
	w.expect(notes, "The primary key has*")
	w.must(w.load(c))
	w.expect(w.columns(), "id int64", "born date?", "other json?")
	w.expect(w.values(change+"\x00\x02\x02\x02\x01\x02c", change+"\x02\x04\x00\x00\x02d"), `1 "1969-12-31" null`, "delete 2 null null")
}

func TestInferRecognizesFlattenedEvents(t *testing.T) {
	w := &world{T: t}
	for text, want := range map[string]string{
		record("shop.public.orders.Value", idField):                               spec.Connect,
		record("Order", idField, `{"name":"__deleted","type":["null","string"]}`): spec.Connect,
		record("Order", idField, `{"name":"__deleted","type":"boolean"}`):         "",
		record("com.shop.Value", idField):                                         "",
	} {
		if c, _, err := Infer(t.Context(), "a", spec.Schema{File: w.file("a.avsc", text)}); err != nil || c.Envelope != want {
			t.Errorf("%s: envelope %q, %v", text, c.Envelope, err)
		}
	}
}

func TestProblemsNameTheirAttribute(t *testing.T) {
	w := &world{T: t}
	w.register("t-value", "", `"int"`)
	two, broken, main := w.file("two.proto", twoMessages), w.file("broken.proto", "syntax = \"proto3\";\nmessage M { Gone g = 1; }"), registered.Registry
	for s, want := range map[spec.Schema]string{
		{}:                                    "format: Missing schema",
		{Registry: main}:                      "format: Wrong format",
		{Registry: main, Subject: "gone"}:     "subject: Unknown subject",
		{Registry: main, Version: 2}:          "version: Unknown subject or version",
		{Registry: main, Subject: ":.eu:t"}:   "subject: Subject with a context",
		{Registry: &spec.Registry{URL: "no"}}: "registry: Unusable registry",
		{File: two, Subject: "s"}:             "subject: Unused",
		{File: two, Framing: "glue"}:          "framing: Unknown",
		{File: two}:                           `message: Unknown message. The schema describes ["p.Key" "p.Row"]`,
		{File: two, Message: "Row"}:           "message: Unknown message. Use a full name",
		{File: two, KeyFile: two}:             "key_message: Unknown",
		{File: two, KeyFile: two + "x"}:       "key_schema_file: Unusable",
		{File: broken}:                        "schema_file: Unusable schema file. " + broken + ":2:13",
	} {
		w.expect([]string{fmt.Sprint(w.load(spec.Contract{Format: spec.Protobuf, Schema: s}))}, `contract "a", `+want+"*")
	}
}
