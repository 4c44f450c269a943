package infer

import (
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk/frame"
)

func long(n uint64) string { return string(binary.BigEndian.AppendUint64(nil, n)) }

var start, end = long(1700000000000), long(1700000060000)

func TestWhatKeysHold(t *testing.T) {
	for _, c := range []struct{ records, columns, settings string }{
		{`3 => {"id":7,"customer":3} | 3 => tombstone`, "id int64; customer int64; key [id]", "json refuse"},
		{`3 => {"id":7}`, "id int64; key string key null; key [id]", "json refuse"},
		{`{"id":3} => {"id":7}`, "id int64; key_id int64 key:/id null; key [id]", "json refuse"},
		{`7 => {"id":7} | {"id":8}`, "id int64; key [id]", "json"},
		{`a => {"n":1}`, "n int64; key string key null", "json"},
		{`a => {"n":1} | a => tombstone`, "n int64; key string key; key [key]", "json"},
		{`{"a":1,"b":2} => {"a":1} | {"a":1,"b":2} => tombstone`, "a int64; b int64 key:/b; key [a b]", "json"},
		{long(2) + ` => {"id":2}`, "id int64; key [id]", "json int64"},
		{`{"id":3} => {"Id":7}`, "id int64 /Id; key_id int64 key:/id null; key [id]", "json refuse"},
		{`a => {"line_id":1} | b => tombstone`, "line_id int64; key string key null", "json"},
		{long(1) + long(255) + ` => {"id":"00000000-0000-0001-0000-0000000000ff"}`, "id uuid; key [id]", "json"},
		{start + ` => {"id":1700000000000}`, "id int64; key [id]", "json int64"},
		{"K\xf6ln => {\"n\":1}", "n int64; key bytes key null", "json"},
		{`12345678 => {"id":12345678}`, "id int64; key [id]", "json"},
		{start + ` => {"n":1}`, "n int64; key bytes key null", "json"},
		{"\x00\x01\x02 => {\"n\":1}", "n int64; key bytes key null", "json"},
		{"a" + start + " => " + long(5), "value int64 value; key string key; window_start timestamp window_start; key [key window_start]", "int64 time"},
		{long(2) + end + start + ` => {"id":2}`, "id int64; key int64 key; window_start timestamp window_start; window_end timestamp window_end; key [key window_start window_end]", "json int64 session"},
	} {
		r, err := Contract("orders", sampleOf("", strings.Split(c.records, " | ")...))
		if err != nil {
			t.Fatalf("%q: %v", c.records, err)
		}
		got := r.Contract
		settings := strings.Join(strings.Fields(fmt.Sprintln(got.Format, got.Keys.Format, got.Keys.Window, got.Tombstones)), " ")
		if outline(got) != c.columns || settings != c.settings || r.Refused > 0 {
			t.Errorf("%q\n got %s (%s), %d refused\nwant %s (%s)", c.records, outline(got), settings, r.Refused, c.columns, c.settings)
		}
	}
}

func TestASchemasKeyDoesNotMergeWindows(t *testing.T) {
	for key, want := range map[string]int{"a": 1, "a" + start: 0} {
		r := FromSchema(spec.Contract{PrimaryKey: []string{"u"}}, nil)
		if r.NoteWindow(sampleOf("", key+" => x")); len(r.Contract.PrimaryKey) != want {
			t.Errorf("%q: primary key %v", key, r.Contract.PrimaryKey)
		}
	}
}

func TestAShortFramedValueIsNoNumber(t *testing.T) {
	if _, err := Contract("c", sampleOf("", "\x00\x00\x00\x00\x01abc")); !errors.Is(err, ErrHasSchema) {
		t.Error(err)
	}
}

func TestCloudEventsKeepTheirAttributes(t *testing.T) {
	s := sampleOf("", `a => {"n":1}`, "a => tombstone")
	s.Records[0].Headers = []frame.Header{{Name: "ce_id", Value: []byte("1")}, {Name: "ce_time", Value: []byte("2024-01-01T00:00:00Z")}, {Name: "trace"}}
	s.Records = append(s.Records, s.Records[0]) // sent twice, so that ce_id is no candidate
	r, err := Contract("c", s)
	if err != nil {
		t.Fatal(err)
	}
	if got := outline(r.Contract); got != "n int64; key string key null; ce_id string header:ce_id; ce_time timestamp header:ce_time" {
		t.Error(got)
	}
	if said := fmt.Sprint(r.Guesses); !strings.Contains(said, `["trace"]`) || !strings.Contains(said, `tombstones = "row"`) {
		t.Error(said)
	}
}

func TestPrintedContractAcceptsItsKeysAndHeaders(t *testing.T) {
	parts := rapid.SampledFrom([]string{"none", "", " ", "1", "a", `"a"`, `""`, "\xff", long(1), `{"id":1}`, `{"id":null,"":[]}`, "{}", "[1]", "2024-01-01T00:00:00Z"})
	values := rapid.SampledFrom([]string{`{"id":1}`, `{"key":"a","window_start":1,"ce_id":1}`, `{"id":[1]}`, `{"id":1,"__deleted":"false"}`})
	rapid.Check(t, func(t *rapid.T) {
		s, window := sampleOf("", rapid.SliceOfN(values, 1, 3).Draw(t, "values")...), rapid.SampledFrom([]string{"", start, end + start}).Draw(t, "window")
		for i := range s.Records {
			if key := parts.Draw(t, "key"); key != "none" {
				s.Records[i].Key = []byte(key + window)
			}
			s.Records[i].Headers = []frame.Header{{Name: "ce_id", Value: []byte(parts.Draw(t, "header"))}}
		}
		acceptsAll(t, s)
	})
}
