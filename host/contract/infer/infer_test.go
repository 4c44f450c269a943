package infer

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"unicode"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk/frame"
)

// sampleOf makes CSV records if there is a header. " => " separates a key from its value.
func sampleOf(header string, values ...string) *sample.Sample {
	s := &sample.Sample{}
	for i, v := range values {
		r := frame.Record{Position: int64(i), Value: []byte(v)}
		if key, rest, ok := strings.Cut(v, " => "); ok {
			r.Key, r.Value = []byte(key), []byte(rest)
		}
		if string(r.Value) == "tombstone" {
			r.Value = nil
		}
		if header != "" {
			s.Delimiter, r.Headers = ",", []frame.Header{{Name: value.CSVHeader, Value: []byte(header)}}
		}
		s.Records = append(s.Records, sample.Record{Record: r, Where: fmt.Sprint("line ", i+1)})
	}
	return s
}

func outline(c spec.Contract) string {
	var parts []string
	for _, x := range c.Columns {
		null := map[bool]string{true: "null"}[x.Nullable]
		parts = append(parts, strings.Join(strings.Fields(fmt.Sprintln(x.Name, x.Type, x.Unit, x.From, null)), " "))
	}
	if c.PrimaryKey != nil {
		parts = append(parts, fmt.Sprint("key ", c.PrimaryKey))
	}
	return strings.Join(parts, "; ")
}

const withSchema = `{"schema":{"type":"struct","fields":[{"field":"after","type":"struct","fields":[` +
	`{"field":"n","type":"int32","optional":true},{"field":"day","type":"int32","name":"io.debezium.time.Date"},` +
	`{"field":"kg","type":"bytes","name":"org.apache.kafka.connect.data.Decimal","parameters":{"scale":"3"}}]}]},` +
	`"payload":{"op":"c","after":{"n":1,"day":19000,"kg":"BNI="}}}`

// described is a row of Kafka Connect with the one field v.
func described(declaration, v string) string {
	return `{"schema":{"type":"struct","fields":[{"field":"v",` + declaration + `}]},"payload":{"v":` + v + `}}`
}

func describedDecimal(precision, scale int, v string) string {
	return described(fmt.Sprintf(`"name":%q,"parameters":{"connect.decimal.precision":"%d","scale":"%d"}`, value.ConnectDecimal, precision, scale), v)
}

func created(row string) string { return `{"op":"c","after":` + row + `}` }

var guesses = []struct{ header, records, want, remark string }{
	{"where", "10115\n01067", "where string", `leading zero of "01067"`},
	{"code", "1E5\n12E3", "code string", "may be a code"},
	{"ZIP Code", "10115", "zip_code string /ZIP Code", "can begin with a zero"},
	{"app_version", "1.9\n1.10", "app_version string", "1.10 and 1.1"},
	{"version", "1\n2", "version int64", ""},
	{"days_since_release", "1.5\n2.25", "days_since_release float64", ""},
	{"conversion", "1.9\n1.10", "conversion float64", ""},
	{"n,ok,x", "1,true,\n2,false,1.5", "n int64; ok bool; x float64 null", ""},
	{"n", "1\n2\nN/A", "n string", `"N/A" is not a plain number`},
	{"n", "1.234\n12", "n float64", "groups thousands"},
	{"n,m", "1, 2 \n2,\"\"", "n int64; m int64 null", ""},
	{"n", "1.5\nNaN", "n float64", "NaN or infinity"},
	{"user_id", "1.0\n1.0", "user_id int64", "always whole"},
	{"day", "45293", "day int64", "May be a date"},
	{"day", "01/02/2024", "day string", "Day and month are not guessed"},
	{"", `{"n":9007199254740993}`, "n int64", "beyond 2^53"},
	{"", `{"n":18446744073709551615}`, "n decimal(38,0)", "too large for int64"},
	{"", "{\"n\":9007199254740993}\n{\"n\":0.5}", "n decimal(38,1)", "would round 9007199254740993"},
	{"", `{"n":1e999}`, "n json", "exactly"},
	{"", `{"n":"12"}`, "n string", "Numbers in quotes"},
	{"", `{"unitPrice":9.5}`, "unit_price decimal(18,2) /unitPrice", "money"},
	{"", `{"created_at":1517966773}`, "created_at timestamp s", "2018-02-07 01:26:13 UTC"},
	{"", `{"ts":1517966773840000001}`, "ts timestamp(ns) ns", "ns since 1970"},
	{"", `{"bytes":1517966773}`, "bytes int64", "May be a time"},
	{"", `{"a":"1969-07-20","b":"2024-01-01T10:00:00.123456789+02:00"}`, "a date; b timestamp(ns)", ""},
	{"", `{"a":"2024-01-01 10:00:00"}`, "a timestamp(us,local)", "without a zone"},
	{"", `{"a":"9999-12-31T23:59:59.9999999Z"}`, "a string", "truncate = true"},
	{"", `{"a":"2024-01-01 10:00:00.194 CET"}`, "a string", "in UTC or with an offset"},
	{"", `{"a":null}`, "a string null", "Never had a value"},
	{"", "{\"a\":true}\n{\"a\":[]}", "a json", "Sometimes a bool, sometimes a list"},
	{"", `{"a":{"b":1},"a_b":[1],"other":[{}],"xmin":1}`, "a_b_2 int64 /a/b; a_b list(int64); other_2 json /other; xmin_2 int64 /xmin", "/a is spread"},
	{"", `{"type":"Point","coordinates":[1,2]}`, "type string; longitude float64 /coordinates/0; latitude float64 /coordinates/1", ""},
	{"", "1\n2", "value int64 value", "no fields"},
	{"", "{\"a\":1}\n{\"a\":\n{\"a\":1}\n7", "a int64", "2 of the records will be refused. The first is at line 2"},
	{"user_id,order_id", "1,1\n2,2", "user_id int64; order_id int64; key [order_id]", "Candidates: user_id, order_id"},
	{"id", "1\n1", "id int64", ""},
	{"a,b", "x => 1,x\nx => 2,x", "a int64; b string; key [b]", "records' keys"},
	{"id,user", "x => 1,x\nx => 2,x", "id int64; user string; key [id]", "a guess"},
	{"", `{"n":1} => {"op":"c","after":{"n":1,"m":1}}` + "\n" + `{"n":1} => {"op":"d","before":{"n":1}}`, "n int64; m int64; key [n]", "Debezium"},
	{"", `{"op":"c","after":{"price":"1.50"}}`, "price decimal(18,2)", "no schema"},
	{"", withSchema, "n int32 null; day date; kg decimal(38,3)", "Debezium"},
	{"", `{"id":1,"t":"10:00:00"} => {"id":1,"t":"10:00:00"}`, "id int64; t time; key [id t]", "records' keys"},
	{"", `{"id":1,"x":0.5} => ` + created(`{"id":1,"x":0.5}`), "id int64; x float64; key [id x]", "records' keys"},
	{"", `{"id":1} => ` + created(`{"id":1,"n":1}`) + "\n" + `{"id":2,"n":2} => ` + created(`{"id":2,"n":2}`), "id int64; n int64; key [id n]", "records' keys"},
	{"", `{"id":1} => ` + created(`{"id":1}`) + "\n" + `{"id":2,"n":2} => ` + created(`{"id":2,"n":2}`), "id int64; n int64 null", `"n" has no column`},
	{"", `{"id":1,"shard":"a"} => ` + created(`{"id":1}`), "id int64", `"shard" has no column`},
	{"", created(`{"id":1}`) + "\n" + created(`{"id":1}`), "id int64", "Debezium"},
	{"", created(`{"id":1}`) + "\n" + `{"op":"u","after":{"id":1}}`, "id int64; key [id]", "a guess"},
	{"", created(`{"id":1}`) + "\n" + `{"op":"d","before":{"id":1}}` + "\n" + created(`{"id":1}`), "id int64; key [id]", "a guess"},
	{"", `{"n":1} => ` + created(`{"id":7,"n":1}`), "id int64; n int64; key [n]", "records' keys"},
	{"", `{"n":1} => {"n":1}` + "\n" + `{"n":1} => null`, "n int64; key [n]", "Kafka Connect"},
	{"", `{"n":1} => {"id":7,"n":1}` + "\n" + `{"n":2} => null`, "id int64; n int64; key [id]", "1 of the records will be refused"},
	{"", `{"id":1,"n":1,"__deleted":"false"}` + "\n" + `{"id":1,"n":null,"__deleted":"true"}`, "id int64; n int64 null; deleted string /__deleted; key [id]", "Kafka Connect"},
	{"", `{"n":1}` + "\n" + `{"n":2,"__deleted":true}`, "n int64; deleted bool /__deleted null", ""},
	{"", `{"id":1,"n":1}` + "\n" + `{"id":1,"n":"__debezium_unavailable_value","__op":"u"}`, "id int64; n int64; op string /__op null; key [id]", "Kafka Connect"},
	{"", `{"n":1} => {"schema":{"type":"struct"},"payload":{"id":7,"n":1}}`, "id int64; n int64; key [id]", "Kafka Connect"},
	{"", `{"schema":"v1","payload":1}`, "schema string; payload int64", ""},
	{"__deleted", "false", "deleted bool /__deleted", ""},
	{"", describedDecimal(9, 2, `"MDk="`), "v decimal(9,2)", "Kafka Connect"},
	{"", describedDecimal(65, 30, "123456789.5"), "v decimal(38,18)", "decimal(65,30)"},
	{"", describedDecimal(65, 30, "1e-21"), "v decimal(38,21)", "decimal(65,30)"},
	{"", describedDecimal(65, 30, "1e25"), "v decimal(38,12)", "decimal(65,30)"},
	{"", describedDecimal(65, 2, "1e50"), "v json", "No decimal"},
	{"", describedDecimal(12, 4, "1.2345") + "\n" + describedDecimal(10, 2, "1.5"), "v decimal(38,4)", "latest schema's decimal(10,2)"},
	{"", described(`"name":"io.debezium.time.MicroTime"`, "-1000000"), "v string", "times of a day"},
	{"", described(`"optional":true,"fields":[{"field":"x","type":"double"}]`, `{"x":1}`), "v_x float64 /v/x null", "spread"},
}

func TestGuesses(t *testing.T) {
	for _, c := range guesses {
		r, err := Contract("orders", sampleOf(c.header, strings.Split(c.records, "\n")...))
		if err != nil {
			t.Fatalf("%s: %v", c.records, err)
		}
		said := fmt.Sprint(r.Guesses)
		if outline(r.Contract) != c.want || !strings.Contains(said, c.remark) || c.remark == "" && r.Guesses != nil || r.Refused > 0 && !strings.Contains(c.remark, "refused") {
			t.Errorf("%s\n got %s %s\nwant %s [%s]", c.records, outline(r.Contract), said, c.want, c.remark)
		}
	}
}

var (
	names = rapid.OneOf(rapid.StringN(0, 6, -1), rapid.StringMatching(`[$%{}\\"/~a\n]{1,5}`),
		rapid.SampledFrom([]string{"id", "ID", "price", "ts", "zip", "other", "_twg_x", "0", "e\u0301", "\x1b[2J", strings.Repeat("long", 30)}))
	numbers = []string{`-?[1-9]\d{0,2}`, `-?[1-9]\d{15,20}`, `1\d{9}(\.\d{1,10})?`, `1\d{12}`, `-?(0|[1-9]\d{0,22})(\.\d{1,22})?(e-?\d{1,3})?`, `\d\.\d\d`, `true|false`}
	texts   = []string{`.{0,5}`, `0?\d{4}`, ` ?(\d|NaN)? ?`, ` ?(2024-01-01)?`, `\d{4}-[01]\d-[0-3]\d`, `[12]\d{3}-01-01[T ]1\d:00:[056]0(\.\d{1,10})?(Z|\+02:00)?`, `[012]\d:00:00(\.\d{7})?`, `[0-9a-f]{8}(-0000){4}0{8}`}
)

// shape draws a generator of values that resemble each other, as those of a field do.
func shape(t *rapid.T, depth int) *rapid.Generator[any] {
	switch rapid.IntRange(0, min(5, 2+3*depth)).Draw(t, "kind") {
	case 0, 1:
		return rapid.Map(rapid.StringMatching(rapid.SampledFrom(numbers).Draw(t, "number")), func(s string) any { return json.RawMessage(s) })
	case 2:
		return rapid.StringMatching(rapid.SampledFrom(append(texts, numbers...)).Draw(t, "text")).AsAny()
	case 3:
		return rapid.OneOf(shape(t, depth-1), shape(t, depth-1), rapid.Just[any](nil))
	case 4:
		return rapid.SliceOfN(shape(t, depth-1), 0, 3).AsAny()
	}
	return objects(t, depth-1)
}

func objects(t *rapid.T, depth int) *rapid.Generator[any] {
	fields := rapid.SliceOfN(names, 0, 5).Draw(t, "names")
	var shapes []*rapid.Generator[any]
	for range fields {
		shapes = append(shapes, shape(t, depth))
	}
	return rapid.Custom(func(t *rapid.T) any {
		object, missing := map[string]any{}, rapid.IntRange(-5, 5).Draw(t, "missing")
		for i, name := range fields {
			if i != missing {
				object[name] = shapes[i].Draw(t, "value")
			}
		}
		return object
	})
}

func TestPrintedContractAcceptsItsJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var records []string
		for _, object := range rapid.SliceOfN(objects(t, 3), 1, 6).Draw(t, "records") {
			text, err := json.Marshal(object)
			if err != nil {
				t.Fatal(err)
			}
			records = append(records, string(text))
		}
		acceptsAll(t, sampleOf("", records...))
	})
}

func TestPrintedContractAcceptsItsCSV(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		header := rapid.SliceOfNDistinct(names, 2, 5, strings.TrimSpace).Draw(t, "header")
		rows := [3][]string{}
		for range header {
			cells := rapid.StringMatching(rapid.SampledFrom(append(texts, numbers...)).Draw(t, "kind"))
			for i := range rows {
				rows[i] = append(rows[i], cells.Draw(t, "cell"))
			}
		}
		acceptsAll(t, sampleOf(line("first", header), line("1", rows[0]), line("2", rows[1]), line("3", rows[2])))
	})
}

func line(first string, rest []string) string {
	var b strings.Builder
	_ = csv.NewWriter(&b).WriteAll([][]string{append([]string{first}, rest...)})
	return strings.TrimSuffix(b.String(), "\n")
}

// acceptsAll goes by way of the printed text, as a user does.
func acceptsAll(t *rapid.T, s *sample.Sample) {
	r, err := Contract("c", s)
	if err != nil {
		t.Fatal(err)
	}
	text := config.FormatContract(r.Contract, r.Remarks())
	file, diags := config.Load("c.hcl", []byte(text), config.Env{})
	if len(diags) != 1 || diags[0].Summary != config.NoPipeline || !reflect.DeepEqual(file.Contracts[0].Contract, r.Contract) {
		t.Fatalf("read back as another contract: %v\n%s", diags, text)
	}
	if r.Refused > 0 || r.Records != len(s.Records) || strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) }) {
		t.Fatalf("refused records or control characters:\n%s", text)
	}
}
