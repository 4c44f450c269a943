package infer

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// numberFormat is that of the integers which all parts could be.
func numberFormat(parts [][]byte) spec.Format {
	for _, f := range []spec.Format{spec.Int32, spec.Int64} {
		if all(parts, func(b []byte) bool { return len(b) == serde.Width(f) }) {
			return f
		}
	}
	return ""
}

// isSmall is true of an integer that cannot be text or begin with a schema's id, and is hardly a float.
func isSmall(b []byte) bool {
	digits := len(bytes.TrimLeft(b, "\x00"))
	return digits > 0 && digits <= 3
}

func partsOf(s *sample.Sample, part func(sample.Record) []byte) (parts [][]byte) {
	for _, r := range s.Records {
		if b := part(r); b != nil {
			parts = append(parts, b)
		}
	}
	return parts
}

func (r *Result) chooseKeyFormat(s *sample.Sample) {
	r.chooseWindow(s)
	f := numberFormat(partsOf(s, r.innerKey))
	isInteger := func(record sample.Record) bool {
		key := r.innerKey(record)
		return isSmall(key) || serde.IsBinary(key) && isSpelledIn(record.Value, f, key)
	}
	if f != "" && slices.ContainsFunc(s.Records, isInteger) {
		r.Contract.Keys.Format = f
		r.guess("", fmt.Sprintf("The keys are %d bytes that are no text, and are taken for integers.", serde.Width(f)))
	}
}

// isSpelledIn tells a large integer from a float or a key with a schema, whose digits no value has.
func isSpelledIn(text []byte, f spec.Format, key []byte) bool {
	var t value.Tree
	return serde.Decode(&t, f, key) == nil && t.Root().Text() != "0" && bytes.Contains(text, []byte(t.Root().Text()))
}

// NoteWindow takes back the key of a contract from a schema if the sample's keys have more than that shows.
func (r *Result) NoteWindow(s *sample.Sample) {
	if r.chooseWindow(s) {
		r.Contract.PrimaryKey = nil
		r.guess("", `So no primary_key is set: it also needs a column with from = "window_start", and for sessions one with "window_end".`)
	}
}

func (r *Result) chooseWindow(s *sample.Sample) bool {
	kind := windowOf(partsOf(s, func(r sample.Record) []byte { return r.Key }))
	if r.Contract.Keys.Window = kind; kind != "" {
		r.guess("", fmt.Sprintf("The keys seem to end with a %s window of Kafka Streams.", kind))
	}
	return kind != ""
}

// windowOf believes in windows between the years 2000 and 2100.
func windowOf(keys [][]byte) string {
	const from, to = 946684800000, 4102444800000
	for _, kind := range []string{spec.SessionWindow, spec.TimeWindow} {
		hasInner := false
		plausible := func(key []byte) bool {
			inner, w, err := serde.CutWindow(kind, key)
			hasInner = hasInner || len(inner) > 0
			return err == nil && w.Start >= from && w.End < to
		}
		if all(keys, plausible) && hasInner {
			return kind
		}
	}
	return ""
}

func (r *Result) innerKey(record sample.Record) []byte {
	inner, _, _ := serde.CutWindow(r.Contract.Keys.Window, record.Key) // chosen to fit all
	return inner
}

func (r *Result) decodeKey(record sample.Record) value.Value {
	var t value.Tree
	switch key := r.innerKey(record); {
	case key == nil:
	case r.Contract.Keys.Format != "":
		_ = serde.Decode(&t, r.Contract.Keys.Format, key) // chosen to fit all
	default:
		t.PlainKey(key)
	}
	return t.Root()
}
