package avro

import (
	"encoding/json"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	reference "github.com/twmb/avro"
)

func FuzzDecode(f *testing.F) {
	for _, c := range values {
		f.Add(c.schema, c.schema, c.bytes)
	}
	for _, c := range badRecords {
		f.Add(c.schema, c.schema, c.bytes)
	}
	for _, c := range evolutions {
		f.Add(record(c.writer), record(c.reader), c.bytes)
	}
	f.Fuzz(func(t *testing.T, writer, reader, b string) {
		w, writerErr := Parse(writer)
		r, readerErr := Parse(reader)
		if writerErr != nil || readerErr != nil {
			return
		}
		if got, err := decode(w.As(r), b); err == nil && !json.Valid([]byte(got)) || r.Column().Type.Kind == "" {
			t.Fatal(got, r.Column())
		}
	})
}

func TestDamagedRecordsReadAsInAnotherLibrary(t *testing.T) {
	text := record(`{"name":"a","type":"long"},{"name":"b","type":{"type":"array","items":["null","int","string","R"]}},
		{"name":"c","type":{"type":"map","values":{"type":"enum","name":"E","symbols":["A","B","C"]}}}`)
	ours, theirs, random, accepted := mustParse(t, text), reference.MustParse(text), rand.New(rand.NewPCG(1, 1)), 0
	for range 20_000 {
		b := []byte("\x80\x01\x08\x00\x02\x05\x04\x04hi\x06\x02\x00\x00\x00\x04\x02k\x02\x02l\x04\x00")
		for range 1 + random.IntN(3) {
			b[random.IntN(len(b))] = byte(random.IntN(1 << (1 + random.IntN(8))))
		}
		got, err := decode(ours, string(b))
		if err != nil && strings.Contains(err.Error(), "UTF-8") {
			continue // the other does not check
		}
		var want any
		rest, theirErr := theirs.Decode(b, &want)
		if (err == nil) != (theirErr == nil && len(rest) == 0) || err == nil && !sameJSON(got, want) {
			t.Fatalf("%q: %s, %v; the other has %v, %v", b, got, err, want, theirErr)
		}
		if err == nil {
			accepted++
		}
	}
	if accepted < 1000 {
		t.Errorf("only %d records were compared", accepted)
	}
}

func sameJSON(text string, v any) bool {
	other, _ := json.Marshal(v)
	a, _ := readJSON(text)
	b, err := readJSON(string(other))
	return err == nil && reflect.DeepEqual(a, b)
}
