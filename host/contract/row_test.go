package contract

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/spec"
)

func TestSources(t *testing.T) {
	expect(t, setOf(plain("a string; from topic", "b int32; from partition", "c int64; from position", "d timestamp; from timestamp")),
		Append, `{} -> "events" 3 40 "1970-01-01T00:00:01.5Z"`)
	expect(t, setOf(plain("a int32?; from /x~1y/1/~0", "b string?; from key", "c int32?; from key:/id", "d bool?; from header:h", "e bytes?; from key")), Append, `
		{"x/y":[0,{"~":7}]} -> 7 null null null null
		{"x/y":[0,{"~":7}],"x/y":[]} -> null null null null null
		h=true @ 007 => {} -> null "007" null true "MDA3"
		{"id":1} => {} -> null "{\"id\":1}" 1 null "eyJpZCI6MX0="
		[] -> !expected an object
		5 -> !expected an object`)
}

func TestDefaultsAndDuplicateKeys(t *testing.T) {
	expect(t, setOf(plain("a int32", "b int32; default 2", "c int32?; default 3")), Append, `
		{"a":"x","\u0061":1} -> 1 2 3
		{"c":null,"b":null,"a":1} -> 1 2 null
		{"a":1,"b":"x"} -> !contract(b)
		{} -> !contract(a) the value is missing`)
}

func TestOtherKeepsWhatHasNoColumn(t *testing.T) {
	s := plain("a int32?; from /n/a", "x int32?; from /p/0", "l list(struct(k int32))?", "typo string?")
	s.DropOther = false
	set := setOf(s)
	expect(t, set, Append, `
		{"n":{"a":1},"p":[2],"l":[{"k":3}]} -> 1 2 [{"k":3}] null null
		{"n":{"b":[1.0]},"p":[2,3],"\n":null} -> null 2 null null {"n":{"b":[1.0]},"p":{"1":3},"\n":null}
		{"n":5,"l":[{},{"z":1}]} -> null null [{"k":null},{"k":null}] null {"n":5,"l":{"1":{"z":1}}}`)
	want := Observation{"c", 3, []string{`/\n`, "/l/*/z", "/n", "/n/b", "/p/1"}, []string{"typo"}}
	if got := set.Observations()[0]; !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for i := range 2 * maxNewFields {
		outcomes(set.NewConverter(Append), fmt.Sprintf(`{"f%d":1}`, i))
	}
	if n := len(set.Observations()[0].NewFields); n != maxNewFields {
		t.Errorf("%d new fields are remembered", n)
	}
}

func TestComputedColumns(t *testing.T) {
	const record = `{"type":"Ab","n":3,"price":0.1,"timestamp":"1969-07-20T20:17:00Z","s":{"x":1},"j":{"b":1,"a":[2]},"l":[1,2],"big":[1234567890123456.78,12345678901234567890123,1e-400,1.5e3,9007199254740993.0,9007199254740993]}`
	for column, want := range map[string]string{
		"string; expr type.lowerAscii()":                                 `"ab"`,
		"decimal(9,2); expr n * price":                                   "0.30",
		"decimal(9,2); expr round(-price / 4, 2)":                        "-0.03",
		"decimal(9,2); expr price / 3":                                   "would be rounded in decimal(9,2)",
		"decimal(9,2); expr price / 0":                                   "division by zero",
		"decimal(9,2); expr price * j.b":                                 "0.10",
		"decimal(9,2); expr j.b * price":                                 "0.10",
		"bool; expr price + 0.2 == decimal('0.3') && 0 < price":          "true",
		"bool; expr price in [decimal(0.1)]":                             "true",
		"bool; expr price != null && s != null && l != null":             "true",
		"bool; expr n > 2.5 && double(price) == 0.1":                     "true",
		"bool; expr price in [0.1, 1] && price * 10 in [0.3, 1]":         "true",
		"bool; expr price in [0.3, 1]":                                   "false",
		"bool; expr j.b in [price * 10]":                                 "true",
		"decimal(38,2); expr big[0]":                                     "1234567890123456.78",
		"decimal(38,0); expr decimal(big[1]) + 1":                        "12345678901234567890124",
		"bool; expr big[2] > 0 && 1.0 < double(big[0])":                  "true",
		"bool; expr 0 < big[2] && 1.5 <= big[0] && j.b < big[1]":         "true",
		"bool; expr j.b >= big[0] || 0 > big[2]":                         "false",
		"bool; expr double('NaN') < big[1] || double('NaN') >= j.b":      "false",
		"bool; expr double('Inf') > big[1] && double('-Inf') < big[1]":   "true",
		"bool; expr 9007199254740993 == big[4] && 1 <= j.b && j.b < 1.5": "true",
		"bool; expr big[5] == big[4] && big[4] in [9007199254740993]":    "true",
		"bool; expr price < double('NaN') || double('NaN') < price":      "false",
		"bool; expr 1 < j.a":                                             "no such overload",
		"int32; expr 2.0 * big[3]":                                       "3000",
		"date; expr date(timestamp)":                                     `"1969-07-20"`,
		"timestamp(s,local); expr timestamp + duration('1h')":            `"1969-07-20T21:17:00"`,
		"int32; expr s.x + j.a[0]":                                       "3",
		"int32?; expr none + 1":                                          "null",
		"int32?; expr 1 + s.y":                                           "null",
		"decimal(9,2)?; expr price * none":                               "null",
		"int32; expr none + 1; default 9":                                "9",
		"int32; expr none == null ? 0 : none":                            "0",
		"int32?; expr n > 5 ? n : null":                                  "null",
		"bool; expr j.b == price * 10":                                   "true",
		"int32?; expr size(nothing)":                                     "null",
		"list(int32)?; expr nothing.map(x, x)":                           "null",
		"int32?; expr -none":                                             "null",
		"string?; expr string(none)":                                     "null",
		"json; expr {j.a: 1}":                                            "type list cannot name a field",
		"json; expr {none: 1}":                                           "type null_type cannot name a field",
		"json; expr {1: 1, '1': 2}":                                      `two keys name the field "1"`,
		"json; expr {1: 1, '': 2}":                                       `{"":2,"1":1}`,
		"int32?; expr n / 0":                                             "division by zero",
		"list(int32); expr l.map(x, x * n)":                              "[3,6]",
		"json; expr {'z': j.map(k, k), 'y': s}":                          `{"y":{"x":1,"y":null},"z":["a","b"]}`,
	} {
		s := plain("type string", "n int32", "price decimal(9,2)?", "timestamp timestamp", "none int32?",
			"s struct(x int32, y int32)?", "j json", "big json", "nothing list(int32)?", "l list(int32)?", "v "+column)
		if _, problems := Compile(s, Options{}); problems != nil {
			t.Errorf("%s: %v", column, problems)
		} else if got, _ := outcomes(setOf(s).NewConverter(Append), record); !strings.HasSuffix(got[0], " "+want) {
			t.Errorf("%s: got %s, want %s", column, got[0], want)
		}
	}
}

func TestBytesAreNoKeys(t *testing.T) {
	for _, e := range []string{"{b: 1}", "dyn(b) in j", "j[dyn(b)]"} {
		expect(t, setOf(plain("b bytes", "j json", "v json; expr "+e)), Append, `{"b":"YQ==","j":{"a":1}} -> !convert them with string(x)`)
	}
}

func TestRules(t *testing.T) {
	s := plain("a date?", "b date?", "l list(int32); default []")
	s.Rules = []spec.Rule{{Name: "order", Expr: "b == null || b >= a"}, {Name: "pairs", Expr: "l.all(x, l.all(y, x == y))"}}
	expect(t, setOf(s), Append, `
		{"a":"2024-01-02"} -> "2024-01-02" null []
		{"a":"2024-01-02","b":"2024-01-01"} -> !dq(order) b == null || b >= a is false
		{"b":"2024-01-01"} -> !a == null
		{"l":[`+strings.Repeat("1,", 500)+`1]} -> !dq(pairs) it takes more than`)
}

func TestFilteredRowsAndTombstonesDelete(t *testing.T) {
	s := keyed("id int64; from /order/id", "live bool", "at int32; min 0")
	s.Filter, s.EventTime = "live", "at"
	expect(t, setOf(s), Upsert, `
		{"order":{"id":1},"live":true,"at":5} -> 1 true 5
		{"order":{"id":1},"live":false,"at":-1} -> filtered + delete 1 null -1
		{"live":false} -> filtered
		{"order":{"id":1},"at":5} -> !contract(live)
		2 => tombstone -> delete 2 null null
		{"id":3} => tombstone -> delete 3 null null
		{"order":{"id":4}} => tombstone -> delete 4 null null
		[5] => tombstone -> !from = "key:/0"
		x => tombstone -> !does not say which
		tombstone -> !does not say which`)
	expect(t, setOf(s), Append, `
		{"order":{"id":1},"live":false} -> filtered
		2 => tombstone -> filtered`)
}

func TestTombstoneOfAComputedKey(t *testing.T) {
	s := plain("a string", `b string; default "x"`, "k string; expr a + b", "t string; from topic")
	s.PrimaryKey = []string{"k", "t"}
	expect(t, setOf(s), Upsert, `
		{"a":"1","b":"2"} => tombstone -> delete null null "12" "events"
		{"a":"1"} => tombstone -> !contract(k)
		1 => tombstone -> !contract(k)`)
}

func kindsOfEvent() *Set {
	a, b, h := keyed("id int32", "l list(struct(s string))?"), keyed("id string"), keyed("id int32")
	a.Name, a.When, a.Filter, a.DropOther = "a", "value.kind == 'a'", "id != 0", false
	b.Name, b.When = "b", "has(value.b)"
	h.Name, h.When = "h", "headers.kind == 'h' && topic == 'events' && key != 'no'"
	return setOf(h, a, b)
}

func TestWhen(t *testing.T) {
	expect(t, kindsOfEvent(), Upsert, `
		{"kind":"a","b":1,"id":1} -> a: 1 null {"kind":"a","b":1}
		{"b":1,"id":"x"} -> b: "x"
		kind=h @ {"kind":"a","id":1} -> h: 1
		kind=h @ no => {"id":1} -> !contract(when)
		{ -> !decode()
		1 => tombstone -> a: delete 1 null null + b: delete "1"
		x => tombstone -> b: delete "x"
		kind=h @ 1 => tombstone -> h: delete 1`)
	unrouted := must(NewSet(kindsOfEvent().contracts, spec.Routes{Topics: map[string][]string{"elsewhere": {"a"}}}))
	expect(t, unrouted, Append, `{} -> !topic "events" has no contract`)
}

// Contracts share a reader, so it can learn a shape from records that one of them never sees.
func TestFieldsMoveWhileAnotherContractGetsTheRecords(t *testing.T) {
	expect(t, kindsOfEvent(), Append, strings.Repeat(`
		{"kind":"a","b":1,"id":2} -> a: 2 null {"kind":"a","b":1}`, 10)+strings.Repeat(`
		{"id":"x","b":3,"kind":"b"} -> b: "x"`, 30)+`
		{"id":4,"b":5,"kind":"a"} -> a: 4 null {"b":5,"kind":"a"}`)
}

func TestCSV(t *testing.T) {
	s := plain("id int32", "name string?", "ok bool; default false", "tags list(int32)?")
	s.Format, s.DropOther = spec.CSV, false
	expect(t, setOf(s), Append, `
		columns=id,name,ok,tags @ 1,"a,""b""",TRUE,"[1,2]" -> 1 "a,\"b\"" true [1,2] null
		columns=id,name,ok,tags @ "1","","","" -> 1 "" false null null
		columns=id,name,ok,tags @ 1,,,,, -> 1 null false null null
		columns=Name; ID ;"x,y,z,"; @ 007; 2 ;3; -> 2 "007" false null {"x,y,z,":"3"}
		columns=id,ID @ 1,2 -> 1 null false null {"ID":"2"}
		columns=id,name,ok @ 1,a -> !fewer fields
		columns=id,name @ 1,a,b -> !more fields
		columns=id,name @ 1,"a -> !never closed
		columns=I_D @ 1 -> 1 null false null null
		columns=Report, @ 1,a -> !skip_lines
		1,a -> !no header
		columns=id,,column_2 @ 1,2,3 -> !its unnamed one
		columns=id,id @ 1,2 -> !two columns
		columns=id,name @ , -> filtered`+"\ncolumns=id,name @ 1,\xe9 -> !not UTF-8")
	if got, _ := outcomes(setOf(s).NewConverter(Append), "columns=id,name\r @ 1,a\r"); got[0] != `1 "a" false null null` {
		t.Errorf("a line that ended with two carriage returns: %s", got[0])
	}
	s = plain("b int32; from /column_2")
	s.Format, s.Delimiter = spec.CSV, ":"
	expect(t, setOf(s), Append, `1:2 -> 2`)
}

func TestCSVWithAnotherDelimiter(t *testing.T) {
	s := plain("a int32")
	s.Format, s.Delimiter = spec.CSV, ","
	expect(t, setOf(s), Append, `
		columns=a;b @ 1;2 -> !set delimiter = ";"
		columns=Report @ 1,2 -> !skip_lines`)
}

func TestListIsGivenUpAtTheSizeOfARow(t *testing.T) {
	s := plain("l list(struct(a decimal(9,2), b decimal(9,2), c decimal(9,2), d decimal(9,2)))")
	expect(t, setOf(s), Append, `{"l":[`+strings.Repeat("null,", 700_000)+`null]} -> !oversize(l) the list takes more than 64 MiB`)
}
