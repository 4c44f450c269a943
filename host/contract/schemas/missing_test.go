package schemas

import (
	"testing"
	"time"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// oncePatienceEnds converts a record whose schema the registry keeps denying.
func (w *world) oncePatienceEnds(r frame.Record) []string {
	convert := func() []string { return w.convert([]string{""}, func([]byte) *frame.Record { return &r }) }
	w.expect(convert(), "waits: *")
	<-time.After(patience)
	return convert()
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
			anyKey := spec.Column{Column: sdk.Column{Name: "k", Type: sdk.Type{Kind: sdk.TypeBytes}}, From: "key"}
			w.must(w.load(first, spec.Contract{PrimaryKey: []string{"k"}, Columns: []spec.Column{anyKey}}))
			w.expect(w.oncePatienceEnds(frame.Record{Key: []byte(header(9) + "\x02")}), "decode: the key cannot be read*")
		})
	}
}

func TestALaterContractsRegistryIsAskedToo(t *testing.T) {
	withPin(t, func(w *world) {
		first, second := avroByID, avroByID
		first.When, second.Schema.Registry = "schema == 'R'", &spec.Registry{Name: "other", URL: registered.Registry.URL}
		w.must(w.load(first, second))
		w.expect(w.oncePatienceEnds(frame.Record{Value: []byte(header(9) + "\x02")}), `waits: registry "other"*`)
	})
}
