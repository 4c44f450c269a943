package avro

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/host/contract/value"
)

func mustParse(t testing.TB, texts ...string) *Schema {
	t.Helper()
	s, err := Parse(texts...)
	if err != nil {
		t.Fatal(texts, err)
	}
	return s
}

func decode(s *Schema, b string) (string, error) {
	var tree value.Tree
	if err := cmp.Or(s.Decode(&tree, []byte(b)), tree.Err()); err != nil {
		return "", err
	}
	return string(tree.Root().AppendJSON(nil)), nil
}

func record(fields string) string {
	return `{"type":"record","name":"R","namespace":"n","fields":[` + fields + `]}`
}

func logical(on, name string) string { return fmt.Sprintf(`{"type":%q,"logicalType":%q}`, on, name) }

var chain = record(`{"name":"next","type":["null","R"]}`)

var values = []struct{ schema, bytes, column, json string }{
	{`"long"`, "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", "int64", `-9223372036854775808`},
	{`"float"`, "\x00\x00\xc0\x7f", "float32", `"NaN"`},
	{`"double"`, "\x00\x00\x00\x00\x00\x00\xf0\xff", "float64", `"-Infinity"`},
	{`["string","null"]`, "\x00\x04a\x00", "string", `"a\u0000"`},
	{`["null","int","string"]`, "\x02\x06", "json", `3`},
	{`{"type":"enum","name":"E","symbols":["A","B"]}`, "\x02", "string", `"B"`},
	{`{"type":"array","items":"int"}`, "\x03\x04\x02\x04\x02\x06\x00", "list(int32)", `[1,2,3]`},
	{`{"type":"map","values":"boolean"}`, "\x02\x02k\x01\x00", "json", `{"k":true}`},
	{record(`{"name":"u","type":["null","R",{"type":"record","name":"S","fields":[]}]}`), "\x02\x04", "struct(u json)", `{"u":{"_twg_type":"n.R","u":{"_twg_type":"n.S"}}}`},
	{`[` + record("") + `,{"type":"record","name":"S","fields":[]}]`, "\x02", "json", `{}`},
	{chain, "\x02\x00", "struct(next json)", `{"next":{"next":null}}`},
	{logical("int", "date"), "\x01", "date", `"1969-12-31"`},
	{logical("int", "time-millis"), "\x02", "time", `"00:00:00.001"`},
	{logical("long", "timestamp-nanos"), "\x01", "timestamp(ns)", `"1969-12-31T23:59:59.999999999Z"`},
	{logical("long", "local-timestamp-millis"), "\x02", "timestamp(ms,local)", `"1970-01-01T00:00:00.001"`},
	{logical("string", "date"), "\x02x", "string", `"x"`},
	{logical("bytes", "big-decimal"), "\x0e\x02\x01\xfe\xff\xff\xff\x0f", "decimal(38,18)", `1e-2147483647`},
	{logical("bytes", "big-decimal"), "\x06\x02\x7b\x04", "decimal(38,18)", `1.23`},
	{`{"type":"bytes","logicalType":"decimal","precision":64,"scale":2}`, "\x02\xff", "decimal(38,2)", `-0.01`},
	{`{"type":"fixed","name":"F","size":16,"logicalType":"uuid"}`, "0123456789abcdef", "uuid", `"30313233-3435-3637-3839-616263646566"`},
	{`{"type":"fixed","name":"F","size":1,"logicalType":"duration"}`, "a", "bytes", `"YQ=="`},
	{`{"type":"fixed","name":"F","size":12,"logicalType":"duration"}`, "\x01\x00\x00\x00\x02\x00\x00\x00\xff\xff\xff\xff",
		"struct(months int64, days int64, milliseconds int64)", `{"months":1,"days":2,"milliseconds":4294967295}`},
	{`{"type":"long","connect.name":"io.debezium.time.MicroTimestamp"}`, "\x02", "timestamp(us,local)", `"1970-01-01T00:00:00.000001"`},
	{`{"type":"record","name":"V","connect.name":"io.debezium.data.VariableScaleDecimal",
		"fields":[{"name":"scale","type":"int"},{"name":"value","type":"bytes"}]}`, "\x02\x02\x0f", "decimal(38,18)", `1.5`},

	// The logical type stands on the field.
	{record(`{"name":"a","type":"int","logicalType":"date"}`), "\x02", "struct(a date)", `{"a":"1970-01-02"}`},
	{record(`{"name":"a","type":["null","bytes"],"logicalType":"decimal","precision":4,"scale":1}`), "\x02\x02\x0f", "struct(a decimal(4,1))", `{"a":1.5}`},
	{record(`{"name":"a","type":` + logical("int", "date") + `,"logicalType":"time-millis"}`), "\x02", "struct(a date)", `{"a":"1970-01-02"}`},
	{record(`{"name":"a","type":{"type":"fixed","name":"F","size":1},"logicalType":"decimal","precision":2},{"name":"b","type":"n.F"}`),
		"aa", "struct(a decimal(2,0), b bytes)", `{"a":97,"b":"YQ=="}`},
}

func TestValuesAndTheirColumns(t *testing.T) {
	for _, c := range values {
		s := mustParse(t, c.schema)
		if got, err := decode(s, c.bytes); got != c.json || s.Column().Type.String() != c.column {
			t.Errorf("%s: %s %s, %v", c.schema, s.Column().Type, got, err)
		}
		for n := range len(c.bytes) {
			if got, err := decode(s, c.bytes[:n]); err == nil {
				t.Errorf("%s cut to %d bytes: %s", c.schema, n, got)
			}
		}
	}
}

const huge = "\xfe\xff\xff\xff\xff\xff\xff\xff\xff\x01"

var badRecords = []struct{ schema, bytes, want string }{
	{record(`{"name":"a","type":"string"}`), huge, `field "a": a value of 9223372036854775807 bytes`},
	{`"bytes"`, "\x01", "a value of -1 bytes"},
	{`"string"`, "\x02\xff", "UTF-8"},
	{`"int"`, huge, "more than 32 bits"},
	{`"long"`, "\xff" + huge, "more than 64 bits"},
	{`"int"`, "\x00\x00", "left over"},
	{`"boolean"`, "\x02", "no boolean"},
	{`["null","int"]`, "\x04", "no branch number 2"},
	{`{"type":"enum","name":"E","symbols":["A"]}`, "\x01", "no symbol number -1"},
	{`{"type":"array","items":"null"}`, huge, "more items"},
	{`{"type":"array","items":"null"}`, "\xff" + huge[1:] + "\x00", "more items"},
	{`{"type":"array","items":"null"}`, strings.Repeat("\x7e", 200), "more items"},
	{chain, strings.Repeat("\x02", 10_000) + "\x00", "nested"},
	{record(`{"name":"a","type":"R"}`), "", "nested"},
}

func TestBadRecords(t *testing.T) {
	for _, c := range badRecords {
		if _, err := decode(mustParse(t, c.schema), c.bytes); !strings.Contains(fmt.Sprint(err), c.want) || len(err.Error()) > 200 {
			t.Errorf("%s: %v, want %s", c.schema, err, c.want)
		}
	}
}

func TestBadSchemas(t *testing.T) {
	for text, want := range map[string]string{
		"{\n\n'type'":                        "line 3",
		`"int" "int"`:                        "more text",
		`[["int"]]`:                          "cannot contain a union",
		`{"type":"fixed","name":"F"}`:        "needs a size",
		`{"type":"record","name":"R"}`:       "list of fields",
		`{"type":"enum"}`:                    "needs a name",
		record(`{"name":"a","type":"Gone"}`): `field "a": the type "Gone" is not defined`,
		record(`{"name":"a","type":"int"},{"name":"a","type":"int"}`): "name of its own",
	} {
		if _, err := Parse(text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestASchemaThatDoublesWithEachLevelIsBounded(t *testing.T) {
	texts := []string{`{"type":"record","name":"R0","fields":[]}`}
	for i := range 60 {
		texts = append(texts, fmt.Sprintf(`{"type":"record","name":"R%d","fields":[{"name":"a","type":"R%d"},{"name":"b","type":"R%[2]d"}]}`, i+1, i))
	}
	s := mustParse(t, texts...)
	if _, err := decode(s.As(s), ""); !strings.Contains(fmt.Sprint(err), value.ErrTooLarge.Error()) || len(s.Column().Type.String()) > 10_000 {
		t.Fatal(err)
	}
}
