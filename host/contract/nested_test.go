package contract

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

var innermost = regexp.MustCompile(`<[^<>\n]*>`)

// inStrings turns what stands in angle brackets into a string.
func inStrings(script string) string {
	for innermost.MatchString(script) {
		script = innermost.ReplaceAllStringFunc(script, func(s string) string { return strconv.Quote(s[1 : len(s)-1]) })
	}
	return script
}

func nested(s spec.Contract, envelope string, places ...string) spec.Contract {
	s.Envelope, s.NestedJSON = envelope, places
	return s
}

func TestColumnsPointIntoNestedJSON(t *testing.T) {
	s := nested(plain("n int64?; from /m/d/n", "z int64?; from /t/z"), "", "/m/d", "/m")
	s.DropOther = false
	expect(t, setOf(s), Append, inStrings(strings.Repeat(`
		{"m":<{"d":<{"n":1}>}>,"t":{"z":2}} -> 1 2 null
		{"m":<{"x":[1],"d":<{"n":3,"y":4}>}>,"t":{"z":5}} -> 3 5 {"m":{"x":[1],"d":{"y":4}}}
		{"m":<null>,"t":{"z":6}} -> null 6 null`, 5)+`
		{"m":{"d":{"n":7}}} -> 7 null null
		{"m":""} -> null null {"m":""}
		{"m":<{"d":>} -> !decode() the text at /m: not JSON
		{} -> null null null`))
	expect(t, setOf(nested(plain("v json; from value"), "", "/0")), Append, inStrings(`[<{"a":1}>,<2>] -> [{"a":1},"2"]`))
}

func TestForgottenNestedJSONIsNamed(t *testing.T) {
	expect(t, setOf(plain("n int64; from /m/n")), Append, inStrings(`{"m":<{"n":1}>} -> !nested_json = ["/m"]`))
}

func TestWhenSeesNestedJSONOrItsText(t *testing.T) {
	events, lines := nested(plain("n int64; from /log/n"), "", "/log"), plain("log string")
	events.When, lines.Name = "has(value.log.n) || has(value.event)", "lines"
	expect(t, setOf(events, lines), Append, inStrings(`
		{"log":<{"n":1}>} -> 1
		{"log":"[INFO] up"} -> lines: "[INFO] up"
		{"log":<{}>} -> lines: "{}"
		{"log":"{","event":true} -> !the text at /log`))
}

func TestNestedJSONInAChangeEvent(t *testing.T) {
	s := nested(keyed("id int64", "price decimal(9,0); from /doc/price"), spec.Debezium, "/doc")
	s.Decimals = "base64"
	expect(t, setOf(s), Upsert, inStrings(`
		{"op":"c","after":{"id":1,"doc":<{"price":"1250"}>}} -> 1 1250
		{"schema":null,"payload":{"op":"c","after":{"id":1,"doc":<{"price":2}>}}} -> 1 2
		{"op":"u","before":{"id":1,"doc":"{"},"after":{"id":1,"doc":<{"price":3}>}} -> 1 3
		{"op":"u","after":{"id":1,"doc":"__debezium_unavailable_value"}} -> 1 unchanged
		{"op":"d","before":{"id":1,"doc":"{"}} -> delete 1 null`))
}

func TestNestedJSONInAKey(t *testing.T) {
	expect(t, setOf(nested(keyed("id int64"), "", "value", "key")), Upsert, inStrings(`
		<{"id":1}> -> 1
		<{"id":1}> => tombstone -> delete 1
		<{"id":> => tombstone -> !the key cannot be read`))
}

func TestMongoDBsChangeEvents(t *testing.T) {
	expect(t, setOf(nested(keyed("_id string"), spec.Debezium, "value")), Upsert, inStrings(`
		{"op":"c","after":<{"_id":{"$oid":"65a1"}}>} -> "65a1"
		{"op":"u","after":null} -> !change_streams_update_full
		{"id":<{"$oid":"65a1"}>} => {"op":"d"} -> delete "65a1"
		{"id":<"abc">} => tombstone -> delete "abc"`))
	expect(t, setOf(nested(keyed("id int64"), spec.Debezium, "value")), Upsert, inStrings(`
		{"id":"7"} => {"op":"d"} -> !does not say which
		{"id":"7"} => {"op":"d","before":<{"_id":7,"id":8}>} -> delete 8`))
}

func TestNestedJSONThatCannotWork(t *testing.T) {
	for place, want := range map[string]string{"body": "such as /payload", "": "such as /payload", "topic": "such as /payload", "/body": `type = "json"`} {
		if _, problems := Compile(nested(plain("body string"), "", place), Options{}); len(problems) != 1 || !strings.Contains(problems[0].Detail, want) {
			t.Errorf("%q: %v", place, problems)
		}
	}
}

func TestMongoDBsBareNaN(t *testing.T) {
	expect(t, setOf(nested(plain("s string", "f float64", "j json"), spec.Debezium, "value")), Append,
		inStrings(`{"op":"c","after":<{"s":"\"NaN","f":-Infinity,"j":[NaN]}>} -> "\"NaN" "-Infinity" [{"$numberDouble":"NaN"}]`))
}

func TestBrokenNestedJSONIsNotLost(t *testing.T) {
	orders, rest := nested(plain("n int64; from /m/n"), "", "/m"), plain("v json; from value")
	orders.When, rest.Name, rest.Filter = "value.v == 1 && value.m.type == 'o'", "rest", "false"
	expect(t, setOf(orders, rest), Append, `
		{"v":1,"m":"{"} -> !the text at /m
		{"v":2,"m":"{"} -> filtered
		{"v":1,"m":"{}"} -> filtered`)
	log := nested(plain("op string; from envelope:/op", "n int64?; from /m/n"), spec.Debezium, "/m")
	expect(t, setOf(log), Append, `{"op":"d","before":{"m":"{"}} -> !the text at /m`)
}
