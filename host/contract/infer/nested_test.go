package infer

import (
	"fmt"
	"strings"
	"testing"
)

func TestValuesInDisguise(t *testing.T) {
	for _, c := range []struct{ records, columns, places, remark string }{
		{`{"m":"{\"n\":1}"}`, "m_n int64 /m/n", "/m", "read as JSON"},
		{`{"m":"{}"} | {"m":"{}"} | {"m":"up"}`, "m string", "", "nested_json"},
		{`{"op":"c","after":{"m":"{\"n\":1}"}}`, "m string", "", "nested_json"},
		{`"{\"id\":1}" => {"schema":{"type":"string"},"payload":"{\"id\":1}"}`, "id int64; key [id]", "value key", ""},
		{`{"id":"7"} => {"op":"c","after":"{\"_id\":7,\"id\":8}"} | {"id":"7"} => {"op":"d","after":null}`, "id_2 int64 /_id; id int64; key [id_2]", "value", ""},
		{`{"n":1,"t":{"$date":"2024-01-01T00:00:00Z"}} | {"n":{"$numberLong":"2"},"t":{"$date":{"$numberLong":"-1"}}}`, "n int64; t timestamp", "", ""},
		{`{"d":[2024,3,1],"rgb":[200,3,1],"version":[2024,3,1],"years":[2023,2024,2025]}`, "d date; rgb list(int64); version list(int64); years list(int64)", "", ""},
		{`{"a":[2024,3,1,9,30,0,5000],"b":[2024,3,1,9,30,0,5]}`, "a timestamp(us,local) ns; b timestamp(us,local) ms", "", ""},
		{`{"rate":{"$numberDecimal":"0.5"},"ref":"{\"$oid\":\"65a1\"}"}`, "rate decimal(18,2); ref string", "", ""},
		{`{"placed":1709633944.123456789}`, "placed decimal(38,9)", "", "May be a time"},
		{`{"m":{"op":"I"}} | {"m":{"op":"D"}}`, "m_op string /m/op", "", `delete_when = "value['m']['op'] == 'D'"`},
		{`{"row's op":"I"}`, "row_s_op string /row's op", "", `value['row\\'s op']`},
		{`[1] => {"n":1}`, "n int64; key list(int64) key null", "", "key:/0"},
	} {
		r, err := Contract("orders", sampleOf("", strings.Split(c.records, " | ")...))
		if err != nil {
			t.Fatalf("%s: %v", c.records, err)
		}
		columns, places := outline(r.Contract), strings.Join(r.Contract.NestedJSON, " ")
		if columns != c.columns || places != c.places || r.Refused > 0 || !strings.Contains(fmt.Sprint(r.Guesses), c.remark) {
			t.Errorf("%s\n got %s (%s) %v\nwant %s (%s) %s", c.records, columns, places, r.Guesses, c.columns, c.places, c.remark)
		}
	}
}
