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

// numberFormat recognizes binary integers by their common width, and a sign in at least one.
func numberFormat(parts [][]byte, sign func([]byte) bool) spec.Format {
	for _, f := range []spec.Format{spec.Int32, spec.Int64} {
		if all(parts, func(b []byte) bool { return len(b) == serde.Width(f) }) && slices.ContainsFunc(parts, sign) {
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
	keys := &r.Contract.Keys
	if keys.Window = windowOf(partsOf(s, func(r sample.Record) []byte { return r.Key })); keys.Window != "" {
		r.guess("", fmt.Sprintf("The keys seem to end with a %s window of Kafka Streams.", keys.Window))
	}
	if keys.Format = numberFormat(partsOf(s, r.innerKey), serde.IsBinary); keys.Format != "" {
		r.guess("", fmt.Sprintf("The keys are %d bytes that are no text, and are taken for integers.", serde.Width(keys.Format)))
	}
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
