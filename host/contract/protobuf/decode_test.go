package protobuf

import (
	"cmp"
	"fmt"
	"io/fs"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/twg-io/twg/host/contract/value"
)

const proto2, proto3 = `syntax = "proto2";`, `syntax = "proto3";`

func compile(t testing.TB, text string) *File {
	t.Helper()
	f, err := Compile(t.Context(), "m.proto", only(text))
	if err != nil {
		t.Fatal(text, err)
	}
	return f
}

func only(text string) func(string) (string, error) {
	return func(name string) (string, error) {
		if name != "m.proto" {
			return "", fs.ErrNotExist
		}
		return text, nil
	}
}

func message(t testing.TB, head, fields string) *Message {
	t.Helper()
	return compile(t, head+"message M {"+fields+"}").messages["M"]
}

func importing(files ...string) string {
	return proto3 + `import "` + strings.Join(files, `.proto"; import "`) + `.proto";`
}

// encode has Google's library write a message that is given in the text format.
func encode(t testing.TB, m *Message, text string) []byte {
	t.Helper()
	dynamic := dynamicpb.NewMessage(m.desc)
	err := prototext.Unmarshal([]byte(text), dynamic)
	b, marshalErr := proto.MarshalOptions{Deterministic: true}.Marshal(dynamic)
	if err = cmp.Or(err, marshalErr); err != nil {
		t.Fatal(text, err)
	}
	return b
}

func decode(m *Message, b []byte) (string, error) {
	var tree value.Tree
	if err := cmp.Or(new(Decoder).Decode(&tree, m, b), tree.Err()); err != nil {
		return "", err
	}
	return string(tree.Root().AppendJSON(nil)), nil
}

const priced = `confluent.type.Decimal a = 1 [(confluent.field_meta) = {params: [{key: "precision", value: "9"}, {key: "scale", value: "2"}]}];`

var values = []struct{ head, fields, text, columns, json string }{
	{proto3, `int32 a = 1; sint64 b = 2; sfixed32 c = 3; fixed32 d = 4; uint64 e = 5;`, `a:-1 b:-9007199254740993 c:-3 d:4294967295 e:18446744073709551615`,
		"a int32, b int64, c int32, d int64, e decimal(20,0)", `{"a":-1,"b":-9007199254740993,"c":-3,"d":4294967295,"e":18446744073709551615}`},
	{proto3, `string a = 1; optional int32 b = 2; optional bool c = 3; M d = 4; repeated float e = 5;`, `c:false`,
		"a string, b int32, c bool, d json, e list(float32)", `{"a":"","c":false,"e":[]}`},
	{proto3, `enum E { A = 0; B = 1; } repeated E a = 1; map<sint32, E> b = 2;`, `a:[B,7] b:{key:-1}`, "a list(string), b json", `{"a":["B","7"],"b":{"-1":"A"}}`},
	{proto2, `optional sint32 a = 1 [default = -4]; optional double b = 2 [default = inf]; repeated group G = 3 { required bytes c = 1; }`, `G{c:"a"}`,
		"a int32, b float64, g list(struct(c bytes))", `{"a":-4,"b":"Infinity","g":[{"c":"YQ=="}]}`},
	{`edition = "2023";`, `int32 a = 1; int32 b = 2 [features.field_presence = IMPLICIT];`, ``, "a int32, b int32", `{"b":0}`},
	{importing("google/protobuf/timestamp", "google/protobuf/duration"), `google.protobuf.Timestamp a = 1; google.protobuf.Duration b = 2;`,
		`a{seconds:-1 nanos:1} b{nanos:-5}`, "a timestamp(ns), b decimal(21,9)", `{"a":"1969-12-31T23:59:59.000000001Z","b":-0.000000005}`},
	{importing("google/protobuf/wrappers", "google/protobuf/struct"), `google.protobuf.Int64Value a = 1; google.protobuf.Struct b = 2;`,
		`a{} b{fields{key:"k" value{list_value{values{null_value:0} values{number_value:1.5}}}}}`, "a int64, b json", `{"a":0,"b":{"k":[null,1.5]}}`},
	{importing("google/type/date", "google/type/timeofday"), `repeated google.type.Date a = 1; google.type.TimeOfDay b = 2;`,
		`a{year:1900 month:2 day:28} a{year:1900 month:2 day:29} b{hours:13 seconds:5}`, "a list(date), b time", `{"a":["1900-02-28","1900-02-29"],"b":"13:00:05"}`},
	{importing("google/type/decimal"), `repeated google.type.Decimal a = 1;`,
		`a{value:"+2.5"} a{value:"-.5"} a{value:"2."} a{} a{value:"007.50"} a{value:"0.E+3"} a{value:"."} a{value:"1,5"}`,
		"a list(decimal(38,18))", `{"a":["2.5","-0.5","2","0","7.50","0E+3",".","1,5"]}`},
	{importing("confluent/meta", "confluent/type/decimal"), priced, `a{value:"\xff" scale:2}`, "a decimal(9,2)", `{"a":-0.01}`},
	{importing("confluent/meta", "confluent/type/decimal"),
		priced + `repeated .M.BEntry b = 2; optional int32 c = 3; message BEntry { option map_entry = true; string key = 1; int32 value = 2; }`,
		`b{key:"k" value:1}`, "a decimal(9,2), b json, c int32", `{"b":{"k":1}}`},
}

func TestValuesAndTheirColumns(t *testing.T) {
	for _, c := range values {
		m := message(t, c.head, c.fields)
		if got, err := decode(m, encode(t, m, c.text)); got != c.json || m.Column().Type.String() != "struct("+c.columns+")" {
			t.Errorf("%s: %s %s, %v", c.fields, m.Column().Type, got, err)
		}
	}
}

func TestEveryBuiltInFileCompiles(t *testing.T) {
	for name := range builtIn {
		compile(t, importing(strings.TrimSuffix(name, ".proto")))
	}
}

func TestUnusualBytes(t *testing.T) {
	m := message(t, proto2+`import "google/protobuf/timestamp.proto";`, `oneof o { M m = 1; int32 n = 2; } optional string s = 3;
		optional R r = 4; optional google.protobuf.Timestamp t = 5; message R { required int32 a = 1; repeated bool b = 2; }`)
	var deep []byte
	for range 2000 {
		deep = protowire.AppendBytes([]byte{0x0a}, deep)
	}
	many := protowire.AppendBytes([]byte{0x22}, protowire.AppendBytes([]byte("\x08\x00\x12"), make([]byte, value.MaxValues)))
	for b, want := range map[string]string{
		"\x0a\x02\x10\x01\x0a\x02\x1a\x00":         `{"m":{"n":1,"s":""}}`,
		"\x0a\x02\x10\x01\x10\x02\x0a\x02\x1a\x00": `{"m":{"s":""}}`,
		"\x48\x01\x42\x01a\x48\x02":                `{"8":["YQ=="],"9":[1,2]}`,
		"\x10\x80\x80\x80\x80\x10":                 `{"n":4294967296}`,
		"\x18\x01":                                 `field "s": it was written as another type`,
		"\x22\x00":                                 `field "r": field "a": it is required`,
		"\x2a\x06\x10\xff\xff\xff\xff\x07":         "nanos",
		"\x1a\xff\xff\xff\xff\xff\xff\xff\xff\x7f": "cut short",
		"\x1a\x01\xff":                             "UTF-8",
		"\x00\x00":                                 "no Protobuf message",
		strings.Repeat("\x4b", 100_000):            "no Protobuf message",
		string(deep):                               "nested",
		string(many):                               value.ErrTooLarge.Error(),
	} {
		if got, err := decode(m, []byte(b)); got != want && !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%.30q: %.80s, %v, want %s", b, got, err, want)
		}
	}
}

func TestEvolution(t *testing.T) {
	for _, c := range []struct{ name, writer, reader, text, want string }{
		{"added", `int32 a = 1;`, `int32 a = 1; string b = 2; optional int32 c = 3;`, `a:1`, `{"a":1,"b":""}`},
		{"not known yet", `int32 a = 1; int32 b = 2;`, `int32 a = 1;`, `b:2`, `{"a":0,"b":2}`},
		{"renamed", `int32 a = 1; M m = 2;`, `int64 b = 1; M m = 2;`, `a:1 m{a:2}`, `{"b":1,"m":{"b":2}}`},
		{"text becomes bytes", `string a = 1; map<int32, string> b = 2;`, `bytes a = 1; map<int32, bytes> b = 2;`, `a:"abcd" b{key:1 value:"a"}`, `{"a":"YWJjZA==","b":{"1":"YQ=="}}`},
		{"bytes become text", `bytes a = 1;`, `string b = 1;`, `a:"abcd"`, `{"b":"abcd"}`},
		{"type renamed", `message S { int32 p = 1; S s = 2; } S s = 1;`, `message T { int32 q = 1; T s = 2; int32 n = 3; } T s = 1;`, `s{s{p:5}}`, `{"s":{"q":0,"s":{"q":5,"n":0},"n":0}}`},
		{"type divided", `message S { int32 p = 1; } S s = 1; S t = 2;`, `message T { int32 q = 1; } message U { int32 r = 1; } T s = 1; U t = 2;`, `s{p:1} t{p:2}`, `{"s":{"q":1},"t":{"r":2}}`},
		{"type replaced", `message S { int32 p = 1; } S s = 1;`, `message S { int32 p = 1; } message T { int32 q = 1; } T s = 1;`, `s{p:1}`, `{"s":{"q":1}}`},
		{"wrapped text becomes bytes", `google.protobuf.StringValue a = 1;`, `google.protobuf.BytesValue a = 1;`, `a{value:"a"}`, `{"a":"YQ=="}`},
		{"a map becomes a list", `map<string, int32> a = 1;`, `message E { bytes key = 1; int32 value = 2; } repeated E a = 1;`, `a{key:"k" value:1}`, `{"a":{"k":1}}`},
		{"numbered anew", `int32 b = 1;`, `optional int32 a = 1; int32 b = 2;`, `b:2`, `{"b":2}`},
	} {
		head := importing("google/protobuf/wrappers") + "message M {"
		writer, reader := compile(t, head+c.writer+"}"), compile(t, head+c.reader+"}")
		if got, err := decode(writer.As(reader).messages["M"], encode(t, writer.messages["M"], c.text)); got != c.want {
			t.Errorf("%s: %s, %v", c.name, got, err)
		}
	}
}

func TestMessageIndexesWithAndWithoutZigzag(t *testing.T) {
	f := compile(t, proto3+`message A { message X {} } message B {} message C { message X {} message Y {} }`)
	for indexes, want := range map[string]string{
		"\x00": "A", "\x02\x00": "A", "\x02\x02": "B", "\x02\x04": "C", "\x04\x04\x02": "C.Y", "\x04\x00\x00": "A.X",
		"\x01\x00": "A", "\x01\x01": "B", "\x01\x02": "C", "\x02\x02\x01": "C.Y", "\x02\x00\x00": "A.X",
		"": "", "\x02\x06": "", "\xfe\xff\xff\xff\xff\xff\xff\xff\x7f\x00": "",
	} {
		for _, body := range []string{"", "\x08\x01"} {
			m, rest, err := f.Indexed([]byte(indexes + body))
			if (err != nil) != (want == "") || err == nil && (m.Name != want || string(rest) != body) {
				t.Errorf("%q: %v, %q, %v", indexes+body, m, rest, err)
			}
		}
	}
}
