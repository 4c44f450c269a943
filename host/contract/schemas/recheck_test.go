package schemas

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func (w *world) recheck() (disputes []string) {
	for _, err := range w.loaded.Recheck(w.Context()) {
		disputes = append(disputes, err.Error())
	}
	return disputes
}

func TestRecordsWaitWhileTheirIDHasAnotherSchema(t *testing.T) {
	withPin(t, func(w *world) {
		const dispute = `registry "main" has given id 1 to another schema, so rows made since 2000-01-01T00:00:00Z may*`
		one := header(1) + "\x02"
		w.expect(w.recheck())
		w.fake.Wipe()
		<-time.After(time.Hour)
		w.expect(w.recheck())
		w.expect(w.values(one), "1 null")

		w.register("t-value", "", record("R", `{"name":"n","type":"long"}`))
		w.expect(w.recheck(), dispute)
		w.expect(w.tombstones(one), "waits: "+dispute)
		w.expect(w.values(w.register("t-value", "", record("R", idField))+"\x04"), "waits: schema 2 is in doubt too*")
		w.fake.Wipe()
		for range 2 {
			w.expect(w.values(one), "waits: "+dispute)
			<-time.After(time.Hour)
		}

		w.register("t-value", "", record("R", idField))
		w.expect(w.values(one), "1 null")
		w.expect(w.recheck())
	})
}

func TestAPinThatWasNeverConfirmedIsCompared(t *testing.T) {
	withPin(t, func(w *world) {
		w.fake.Wipe()
		w.expect(w.recheck())
		w.register("t-value", "", record("Other", idField))
		w.expect(w.recheck(), `registry "main" has given id 1 to another schema, so rows made since 2000-*`)
	})
}

func TestWhatMakesAnotherSchema(t *testing.T) {
	texts := map[string]string{
		"AVRO":     record("R", idField, `{"name":"e","type":{"type":"enum","name":"E","symbols":["A","B"]}}`),
		"PROTOBUF": `edition = "2023"; message R { int64 a = 1; int64 b = 2; string c = 4 [default = "EUR"]; map<string, R> m = 3; message N { E e = 1; } } message S {} message T {} enum E { X = 0; }`,
		"JSON":     `{"type":"object"}`,
	}
	for _, c := range []struct {
		kind, old, new string
		disputes       int
	}{
		{"AVRO", `"type":"long"`, `"doc": "why", "type": {"type": "long"}`, 0},
		{"AVRO", `"long"`, `{"type":"long","logicalType":"timestamp-millis"}`, 1},
		{"AVRO", `,"B"`, ``, 1},
		{"AVRO", `"B"`, `"B","C"`, 1},
		{"AVRO", `"long"`, `"unknown"`, 1},
		{"PROTOBUF", "int64 a = 1; int64 b = 2;", "/* why */ int64 b = 2; int64 a = 1 [deprecated = true];", 0},
		{"PROTOBUF", "map<string, R> m = 3; message N { E e = 1; }", "message N { .E e = 1; } map<string, R> m = 3;", 0},
		{"PROTOBUF", "a = 1; int64 b", "b = 1; int64 a", 1},
		{"PROTOBUF", "int64", "sint64", 1},
		{"PROTOBUF", "R>", "S>", 1},
		{"PROTOBUF", "S {} message T", "T {} message S", 1},
		{"PROTOBUF", "a = 1", "a = 1 [features.field_presence = IMPLICIT]", 1},
		{"PROTOBUF", "X", "Y", 1},
		{"PROTOBUF", `"EUR"`, `"USD"`, 1},
		{"JSON", "object", "array", 0},
	} {
		withPin(t, func(w *world) {
			w.values(w.register("s", c.kind, texts[c.kind]))
			w.fake.Wipe()
			w.register("t-value", "", record("R", idField))
			w.register("s", c.kind, strings.Replace(texts[c.kind], c.old, c.new, 1))
			if got := w.recheck(); len(got) != c.disputes {
				w.Errorf("%s for %s: %q", c.new, c.old, got)
			}
		})
	}
}

func TestIDsTakeTurnsAtBeingRechecked(t *testing.T) {
	withPin(t, func(w *world) {
		const ids = 2 * rechecksAtOnce
		for i := 1; i < ids; i++ {
			w.values(w.register("s", "", record(fmt.Sprint("Old", i), idField)))
		}
		w.fake.Wipe()
		w.register("t-value", "", record("R", idField))
		for i := 1; i < ids; i++ {
			w.register("s", "", record(fmt.Sprint("New", i), idField))
		}
		if first, second := len(w.recheck()), len(w.recheck()); first > rechecksAtOnce || second != ids-1 {
			w.Errorf("%d disputes, and then %d", first, second)
		}
	})
}
