package contract

import (
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func deleting(condition string, columns ...string) spec.Contract {
	s := keyed(columns...)
	s.DeleteWhen = condition
	return s
}

func TestDeleteWhen(t *testing.T) {
	s := deleting("value.op == 'D'", "id int64", "n int64; min 0", "at int64; default 0")
	s.EventTime = "at"
	expect(t, setOf(s), Upsert, `
		{"op":"I","id":1,"n":2,"at":3} -> 1 2 3
		{"op":"D","id":1,"n":-1,"at":4} -> delete 1 null 4
		{"op":"D","id":1,"at":"noon"} -> !contract(at)
		7 => {"op":"D"} -> !does not say which
		{"op":"D","id":2} -> delete 2 null null
		{"id":1,"n":2} -> !contract(delete_when)
		3 => tombstone -> delete 3 null null`)
	expect(t, setOf(s), Append, `{"op":"D","id":1,"n":2} -> 1 2 0`)
}

func TestADeleteComputesItsKeyAsAWriteDoes(t *testing.T) {
	s := deleting("!has(value.after)", "a int64?; from /after/id", "b int64?; from /before/id", "id int64; expr a != null ? a : b")
	s.PrimaryKey = []string{"id"}
	expect(t, setOf(s), Upsert, `{"before":{"id":1}} -> delete null null 1`)
}

func TestWhatCannotBeReadDeletesNothing(t *testing.T) {
	expect(t, setOf(nested(deleting("type(value.doc) != map", "id int64"), "", "/doc")), Upsert, `
		{"id":1,"doc":"null"} -> delete 1
		{"id":1,"doc":"{"} -> !the text at /doc`)
	expect(t, setOf(withKeys(deleting("key < 0", "id int64"), spec.Int64, "")), Upsert, `x => {"id":1} -> !the key cannot be read`)
}

func TestDeleteWhenInConnectsRows(t *testing.T) {
	expect(t, setOf(nested(deleting("value.gone", "id int64"), spec.Connect)), Upsert, `
		{"schema":null,"payload":{"id":1,"gone":true}} -> delete 1
		{"id":2,"gone":true,"__op":"c"} -> delete 2`)
}

func TestADeleteTakesNoDefaults(t *testing.T) {
	s := deleting("true", "id int64; default 1", "s int64; default 0", "ms int64; expr s * 1000")
	s.EventTime = "ms"
	expect(t, setOf(s), Upsert, `
		{"s":1} -> !does not say which
		{"id":2,"s":1} -> delete 2 null 1000
		{"id":2} -> delete 2 null null
		{"id":2,"s":"noon"} -> !contract(s)`)
}

func TestAPlaceholderDeletesNothing(t *testing.T) {
	expect(t, setOf(nested(deleting("value.doc != 'kept'", "id int64"), spec.Connect)), Upsert,
		`{"id":1,"doc":"__debezium_unavailable_value"} -> !REPLICA IDENTITY FULL`)
}
