package contract

import (
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func changes(lines ...string) spec.Contract {
	s := keyed(lines...)
	s.Envelope = "debezium"
	return s
}

func TestDebeziumOperations(t *testing.T) {
	s := changes("id int32", "n int32")
	s.EventTime = "n"
	expect(t, setOf(s), Upsert, `
		{"op":"r","after":{"id":1,"n":2}} -> 1 2
		{"op":"u","before":null,"after":{"id":1,"n":3}} -> 1 3
		{"op":"u","before":{"id":"1"},"after":{"id":1,"n":3}} -> 1 3
		{"op":"u","before":{"id":1},"after":{"id":2,"n":3}} -> delete 1 null + 2 3
		{"op":"u","before":{"id":1},"after":{"id":2}} -> !contract(n)
		{"op":"d","before":{"id":2,"n":0}} -> delete 2 null
		{"id":3} => {"op":"d","before":null} -> delete 3 null
		{"op":"d"} -> !does not say which
		{"schema":{},"payload":{"id":4}} => tombstone -> delete 4 null
		{"id":5} => {"schema":null,"payload":null} -> delete 5 null
		tombstone -> filtered
		{"op":"t"} -> !contract(truncate)
		{"op":"m"} -> filtered
		{"op":"c"} -> !expected an object
		{"id":1,"n":2} -> !not a change event`)
	s.SkipTruncate = true
	expect(t, setOf(s), Upsert, `{"op":"t"} -> filtered`)
	expect(t, setOf(s), Append, `{"op":"d","before":{"id":2,"n":0}} -> filtered`)
	expect(t, setOf(changes("id int32", "op string; from envelope:/op")), Append, `{"op":"d","before":{"id":2}} -> 2 "d"`)
}

func TestDebeziumEncodings(t *testing.T) {
	for _, c := range []struct{ column, decimals, schema, value, want string }{
		{"decimal(9,3)", "", `"name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"2"}`, `"z8c="`, "-123.450"},
		{"decimal(38,1)", "", `"name":"io.debezium.data.VariableScaleDecimal"`, `{"scale":1,"value":"/wAAAAAAAAAA"}`, "-1844674407370955161.6"},
		{"decimal(9,2)", "", `"type":"string"`, `"1234"`, "1234.00"},
		{"list(date)", "", `"items":{"name":"io.debezium.time.Date"}`, `[-1,null]`, `["1969-12-31",null]`},
		{"time", "", `"name":"io.debezium.time.MicroTime"`, `1`, `"00:00:00.000001"`},
		{"timestamp(ns,local)", "", `"name":"io.debezium.time.NanoTimestamp"`, `1529507596945104001`, `"2018-06-20T15:13:16.945104001"`},
		{"timestamp; zone Asia/Tokyo", "", `"name":"io.debezium.time.Timestamp"`, `0`, `"1969-12-31T15:00:00Z"`},
		{"json", "", `"name":"io.debezium.data.Json"`, `"{\"a\":1}"`, `{"a":1}`},
		{"decimal(9,2)", "base64", "", `"MDk="`, "123.45"},
		{"decimal(9,2)", "base64", "", `"1.5"`, "!base64"},
		{"decimal(9,2)", "text", "", `"1234"`, "1234.00"},
		{"decimal(9,2)", "", "", `"1234"`, "!set decimals"},
		{"decimal(9,2)", "", "", `{"scale":1,"value":"MDk="}`, "1234.50"},
		{"date", "", `"name":"io.debezium.time.IsoDate"`, `"1969-07-20Z"`, `"1969-07-20"`},
		{"date", "", "", `-1`, `"1969-12-31"`},
		{"timestamp; unit us; zone Asia/Tokyo", "", "", `0`, `"1969-12-31T15:00:00Z"`},
		{"json", "", "", `"[1]"`, `[1]`},
	} {
		s := plain("v " + c.column)
		s.Envelope, s.Decimals = "debezium", c.decimals
		record := `{"op":"c","after":{"v":` + c.value + `}}`
		if c.schema != "" {
			record = `{"schema":{"fields":[{"field":"after","fields":[{"field":"v",` + c.schema + `}]}]},"payload":` + record + `}`
		}
		expect(t, setOf(s), Append, record+" -> "+c.want)
	}
}

func TestDebeziumUnchangedValues(t *testing.T) {
	s := changes("id int32", "s string; pattern ^a", "b bytes?", "l list(int32)?", "n int32; expr size(s)")
	s.Placeholder, s.DropOther, s.Rules = "??", false, []spec.Rule{{Name: "short", Expr: "size(s) < 2"}}
	expect(t, setOf(s), Upsert, `
		{"op":"u","after":{"id":1,"s":"??","b":"Pz8=","l":[63,63],"x":["??"]}} -> 1`+strings.Repeat(" unchanged", 5)+` keeping ["s","b","l","x"]
		{"op":"u","after":{"id":1,"s":"a","l":[63,64]}} -> 1 "a" null [63,64] 1 null
		{"op":"c","after":{"id":2,"s":"??"}} -> !contract(primary_key)
		{"op":"u","before":{"id":1},"after":{"id":2,"s":"??"}} -> !REPLICA IDENTITY FULL`)
	expect(t, setOf(s), Append, `
		{"op":"u","after":{"id":1,"s":"a","b":"Pz8="}} -> 1 "a" null null 1 null
		{"op":"u","after":{"id":1,"s":"??"}} -> !contract(s) the value is unchanged`)
	const update = `{"op":"u","after":{"id":1,"s":"__debezium_unavailable_value"}}`
	expect(t, setOf(changes("id int32", "s string", "n int32; expr id + size(s)")), Upsert, update+" -> !contract(n) it needs")
	s = changes("id int32", "s string")
	s.Filter = "s != ''"
	expect(t, setOf(s), Upsert, update+" -> !contract(filter) it needs")
}

func TestDebeziumUnchangedFieldsWithoutAColumn(t *testing.T) {
	s := changes("id int32", "p struct(x int32)?")
	s.Placeholder, s.DropOther = "??", false
	expect(t, setOf(s), Upsert, `
		{"op":"u","after":{"id":1,"a":"??","n":2,"b\"":["??"]}} -> 1 null {"a":"??","n":2,"b\"":["??"]} keeping ["a","b\""]
		{"op":"u","after":{"id":1,"n":2,"deep":{"a":"??"}}} -> 1 null {"n":2,"deep":{"a":"??"}}
		{"op":"u","after":{"id":1,"p":"??"}} -> 1 unchanged null keeping ["p"]
		{"op":"d","before":{"id":1,"a":"??","n":2}} -> delete 1 null null`)
	expect(t, setOf(s), Append, `{"op":"u","after":{"id":1,"a":"??","n":2}} -> 1 null {"a":"??","n":2}`)
	s.Columns = changes("id int32", "x int32; from /p/x").Columns
	expect(t, setOf(s), Upsert, `{"op":"u","after":{"id":1,"p":"??","n":2}} -> 1 unchanged {"n":2} keeping ["p"]`)
}

func TestDebeziumUnchangedFieldsBesideAnyNumberOfColumns(t *testing.T) {
	columns := []string{"id int32", "s string"}
	for n := range 16 {
		s := changes(columns...)
		s.Placeholder, s.DropOther = "??", false
		expect(t, setOf(s), Upsert, `{"op":"u","after":{"id":1,"s":"??"}} -> 1 unchanged`+strings.Repeat(" null", n+1)+` keeping ["s"]`)
		columns = append(columns, strings.Repeat("c", n+1)+" int32?")
	}
}

func TestDebeziumDeleteOutsideTheReplicaIdentity(t *testing.T) {
	const deletion = `{"op":"d","source":{"connector":"postgresql"},"before":`
	expect(t, setOf(changes("n int32")), Upsert, `
		{"id":2} => `+deletion+`{"id":2,"n":0,"s":"","d":"AA==","at":"1970-01-01T00:00:00.000000Z","x":null}} -> !contract(n) the delete does not carry
		{"id":2} => `+deletion+`{"id":2,"n":0,"s":"full"}} -> delete 0
		{"id":2} => `+deletion+`{"id":2,"n":10}} -> delete 10
		{"n":0} => `+deletion+`{"id":0,"n":0}} -> delete 0
		{"id":2} => {"op":"d","source":{"connector":"mysql"},"before":{"id":2,"n":0}} -> delete 0`)
}

func TestDebeziumUnchangedValuesInOtherShapes(t *testing.T) {
	const dates = `{"schema":{"fields":[{"field":"after","fields":[{"field":"v","items":{"name":"io.debezium.time.Date"}}]}]},"payload":`
	for _, c := range []struct{ column, record, want string }{
		{"list(date)", dates + `{"op":"u","after":{"id":1,"v":[63,63]}}}`, "1 unchanged"},
		{"list(date)", dates + `{"op":"u","after":{"id":1,"v":[63,64]}}}`, `1 ["1970-03-05","1970-03-06"]`},
		{"string; from envelope:/after/v", `{"op":"u","after":{"id":1,"v":"??"}}`, "1 unchanged"},
		{"json; from value", `{"op":"u","after":{"id":1,"v":"??"}}`, "!contract(v) it needs"},
		{"json; from envelope:/after", `{"op":"u","after":{"id":1,"v":"??"}}`, "!contract(v) it needs"},
		{"json; from value", `{"op":"d","before":{"id":1,"v":"??"}}`, "delete 1 null"},
		{"struct(v string); from value", `{"op":"u","after":{"id":1,"v":"??"}}`, "!contract(v) it needs"},
		{"struct(id int32); from value", `{"op":"u","after":{"id":1,"v":"??"}}`, `1 {"id":1}`},
	} {
		s := changes("id int32", "v "+c.column)
		s.Placeholder = "??"
		expect(t, setOf(s), Upsert, c.record+" -> "+c.want)
	}
}

func TestDebeziumOwnTimesAreInstants(t *testing.T) {
	const event = `{"op":"c","after":{"id":1,"at":0},"source":{"ts_ms":0}} -> 1 `
	for column, want := range map[string]string{
		"timestamp(ms); from envelope:/source/ts_ms":       `"1970-01-01T00:00:00Z"`,
		"timestamp(ms,local); from envelope:/source/ts_ms": `"1970-01-01T09:00:00"`,
		"timestamp(ms); from envelope:/after/at":           `"1969-12-31T15:00:00Z"`,
	} {
		expect(t, setOf(changes("id int32", "v "+column+"; zone Asia/Tokyo")), Append, event+want)
	}
}

func TestDebeziumSequenceIsJSONInText(t *testing.T) {
	expect(t, setOf(changes("id int32", "v list(int64); from envelope:/source/sequence")), Append,
		`{"op":"c","after":{"id":1},"source":{"sequence":"[\"7\",\"8\"]"}} -> 1 [7,8]`)
}
