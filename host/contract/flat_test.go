package contract

import (
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func flattened(lines ...string) spec.Contract {
	s := keyed(lines...)
	s.Envelope = spec.Connect
	return s
}

func TestFlattenedEventsDelete(t *testing.T) {
	s := flattened("id int32", "n int32")
	s.EventTime = "n"
	expect(t, setOf(s), Upsert, `
		{"id":1,"n":2,"__deleted":"false"} -> 1 2
		{"id":1,"n":0,"__deleted":"true"} -> delete 1 null
		{"id":1,"__deleted":true} -> delete 1 null
		{"id":2} => {"id":null,"__deleted":"true"} -> delete 2 null
		{"id":0} => {"id":0,"__deleted":"true"} -> delete 0 null
		{"n":5} => {"id":0,"n":5,"__op":"d","__deleted":"true"} -> !does not carry this column
		{"id":3} => null -> delete 3 null
		{"id":3} => tombstone -> delete 3 null
		{"schema":{},"payload":{"id":4}} => {"schema":{},"payload":null} -> delete 4 null
		{"n":3} => null -> !does not say which`)
	expect(t, setOf(s), Append, `
		{"id":3} => null -> filtered
		{"id":1,"n":0,"__deleted":"true"} -> filtered`)
	expect(t, setOf(flattened("id int32", "gone string; from /__deleted")), Append, `{"id":1,"__deleted":"true"} -> 1 "true"`)
	expect(t, setOf(keyed("id int32")), Upsert, `
		{"id":1,"__deleted":"true"} -> 1
		{"id":1} => null -> !set envelope = "connect"`)
}

func TestConnectRowsHaveLogicalTypes(t *testing.T) {
	s := flattened("id int32", "v decimal(9,2)?", "day date?")
	s.Decimals = "base64"
	expect(t, setOf(s), Upsert, `
		{"id":1,"v":"MDk=","day":-1} -> 1 123.45 "1969-12-31"
		{"schema":{"fields":[{"field":"v","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"1"}}]},"payload":{"id":1,"v":"MDk="}} -> 1 1234.50 null
		{"id":1} => {"id":1,"schema":null,"payload":null} -> 1 null null`)
}

func TestFlattenedEventsKeepUnchangedValues(t *testing.T) {
	s := flattened("id int32", "s string")
	s.Placeholder = "??"
	expect(t, setOf(s), Upsert, `
		{"id":1,"s":"??"} -> 1 unchanged
		{"id":2,"s":"??","__op":"c"} -> !contract(primary_key)
		__debezium.oldkey={"id":1} @ {"id":2,"s":"a"} -> 2 "a"
		__debezium.oldkey={"id":1} @ {"id":2,"s":"??"} -> !contract(primary_key)`)
	s.When = `value.id == 1 || value.s != "a"`
	expect(t, setOf(s), Upsert, `
		{"id":1,"s":"??"} -> 1 unchanged
		{"id":2,"s":"??"} -> !contract(when) it needs a value`)
}

func TestEachEnvelopeReadsARecordItsOwnWay(t *testing.T) {
	first := keyed("id int32")
	first.Name, first.When = "first", "has(value.id)"
	expect(t, setOf(first, flattened("id int32")), Upsert, `{"schema":{},"payload":{"id":4}} -> 4`)
}

func TestFieldsThatFlatteningAddsKeepTheirMeaning(t *testing.T) {
	expect(t, setOf(flattened("id int32", "op string; from /__op")), Append, `{"id":1,"__op":"d","__deleted":"true"} -> 1 "d"`)
	const clock = " timestamp(ms,local); unit ms; zone Asia/Tokyo"
	expect(t, setOf(flattened("at"+clock, "__ts_ms"+clock)), Append, `{"at":0,"__ts_ms":0} -> "1970-01-01T00:00:00" "1970-01-01T09:00:00"`)
}

func TestOnlyATombstoneDeletesWhereWhenNeedsTheOldRow(t *testing.T) {
	s := flattened("id int32")
	s.When = `value.kind == "a"`
	expect(t, setOf(s), Upsert, `
		{"id":1} => {"id":1,"kind":"","__deleted":"true"} -> !no contract's when
		{"id":1} => tombstone -> delete 1`)
}
