package schemas

import (
	"testing"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/test/services/schemaregistry"
)

// oncePatienceEnds converts a record whose schema is denied, after waiting for each registry.
func (w *world) oncePatienceEnds(r frame.Record) []string {
	convert := func() []string { return w.convert([]string{""}, func([]byte) *frame.Record { return &r }) }
	got := convert()
	w.expect(got, "waits: *")
	for range len(w.loaded.catalogs) {
		<-time.After(patience)
		got = convert()
	}
	return got
}

func TestAMissingSchemaDoesNotChooseTheTable(t *testing.T) {
	const refused = "decode: *"
	topic := spec.Column{Column: sdk.Column{Name: "k", Type: sdk.Type{Kind: sdk.TypeString}}, From: "topic"}
	rest := spec.Contract{Format: "bytes", PrimaryKey: []string{"k"}, Columns: []spec.Column{topic}}
	for _, c := range []struct {
		when       string
		key, value int
		want       string
	}{
		{"key.id == 1", 9, 1, refused},
		{"value.id == 1", 1, 9, refused},
		{"value.id == 1", 1, 0, `"t"*`},
		{"key.id == 1", 1 << 24, 1, `"t"*`},
	} {
		withPin(t, func(w *world) {
			first := avroByID
			first.When = c.when
			w.must(w.load(first, rest))
			w.expect(w.oncePatienceEnds(frame.Record{Key: []byte(header(c.key) + "\x02"), Value: []byte(header(c.value) + "\x02")}), c.want)
		})
	}
}

func TestAMissingSchemaDoesNotGetDebeziumsTombstoneDropped(t *testing.T) {
	withPin(t, func(w *world) {
		w.register("t-value", "", record("Event", `{"name":"before","type":["null",`+record("Row", idField)+`]}`, `{"name":"after","type":["null","Row"]}`, `{"name":"op","type":"string"}`))
		c := avroByID
		c.Envelope = spec.Debezium
		w.must(w.load(c))
		w.expect(w.oncePatienceEnds(frame.Record{Key: []byte(header(9) + "\x02")}), "decode: the key cannot be read*")
	})
}

func TestAMissingSchemaDoesNotLeaveATombstoneToTheNextTable(t *testing.T) {
	for _, when := range []string{"key.id == 1", "value.id == 1"} {
		withPin(t, func(w *world) {
			first := avroByID
			first.When = when
			w.must(w.load(first, byRawKey()))
			w.expect(w.oncePatienceEnds(frame.Record{Key: []byte(header(9) + "\x02")}), "decode: the key cannot be read*")
		})
	}
}

func TestAnotherRegistryExcusesOnlyTheSchemasThatItHas(t *testing.T) {
	const known, onlyOther, nowhere = 1, 2, 9
	framed := func(id int) []byte { return []byte(header(id) + "\x02") }
	for name, c := range map[string]struct {
		first, second string // their whens
		record        frame.Record
		want          string
	}{
		"a value that it has":     {"value.id == 1", "value.id == 1", frame.Record{Value: framed(onlyOther)}, "1*"},
		"a value that it lacks":   {"value.id == 1", "topic == 'u'", frame.Record{Key: framed(known), Value: framed(nowhere)}, "decode: *"},
		"a key that it lacks":     {"key.id == 1", "topic == 'u'", frame.Record{Key: framed(nowhere), Value: framed(known)}, "decode: *"},
		"a tombstone that it has": {"key.id == 1", "key.id == 1", frame.Record{Key: framed(onlyOther)}, "delete 1*"},
		"one that it lacks":       {"key.id == 1", "key.id == 1", frame.Record{Key: framed(nowhere)}, "decode: *"},
	} {
		t.Run(name, func(t *testing.T) {
			withPin(t, func(w *world) {
				w.other.Register("t-value", schemaregistry.Schema{Text: record("R", idField)})
				w.other.Register("u-value", schemaregistry.Schema{Text: `{"type":"record","name":"R","doc":"later","fields":[` + idField + `]}`})
				first, second := avroByID, avroByID
				first.When, second.When, second.Schema.Registry = c.first, c.second, otherRegistry
				w.must(w.load(first, second, byRawKey()))
				w.expect(w.oncePatienceEnds(c.record), c.want)
			})
		})
	}
}

func byRawKey() spec.Contract {
	key := spec.Column{Column: sdk.Column{Name: "k", Type: sdk.Type{Kind: sdk.TypeBytes}}, From: "key"}
	return spec.Contract{Format: "bytes", PrimaryKey: []string{"k"}, Columns: []spec.Column{key}}
}
