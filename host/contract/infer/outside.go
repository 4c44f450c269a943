package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func fieldOf(rows []row, origin, label string, add func(*value.Tree, row)) *field {
	f := &field{origin: origin, label: label}
	for _, r := range rows {
		var t value.Tree
		add(&t, r)
		f.values = append(f.values, t.Root())
	}
	return f
}

// keyFields hold all that the records' keys do: those of the value that repeat a part, and new ones for the rest.
func (r *Result) keyFields(fields []*field, rows []row) (parts []*field) {
	keys := keysOf(rows)
	if len(present(keys.values)) == 0 {
		return nil
	}
	names, _ := memberNames(keys.values)
	if len(names) == 0 || len(names) > maxMembers || !all(present(keys.values), is(value.Object)) || slices.ContainsFunc(names, unwritable) {
		return append([]*field{copyOr(keys, fields)}, r.windowFields(rows)...)
	}
	keys.label = ""
	for _, name := range names {
		namesakes := slices.DeleteFunc(slices.Clone(fields), func(f *field) bool { return !slices.Equal(f.path, []string{name}) })
		parts = append(parts, copyOr(keys.child(name), namesakes))
	}
	return append(parts, r.windowFields(rows)...)
}

func keysOf(rows []row) *field {
	keys := &field{origin: "key", label: "key"}
	for _, r := range rows {
		keys.values = append(keys.values, r.key)
	}
	return keys
}

// copyOr is the first field that has the key's value wherever there is a key, or else the key.
func copyOr(key *field, fields []*field) *field {
	if i := slices.IndexFunc(fields, func(f *field) bool { return f.path != nil && f.repeats(key) }); i >= 0 {
		return fields[i]
	}
	return key
}

func (f *field) repeats(key *field) bool {
	return slices.EqualFunc(f.values, key.values, func(v, k value.Value) bool { return k == nil || v != nil && spell(v) == spell(k) })
}

func (r *Result) windowFields(rows []row) (bounds []*field) {
	kind := r.Contract.Keys.Window
	names := map[string][]string{spec.TimeWindow: {"window_start"}, spec.SessionWindow: {"window_start", "window_end"}}
	for i, name := range names[kind] {
		bounds = append(bounds, fieldOf(rows, name, name, func(t *value.Tree, r row) {
			if inner, w, _ := serde.CutWindow(kind, r.record.Key); inner != nil {
				t.Timestamp([]int64{w.Start, w.End}[i], sdk.Milliseconds, false)
			}
		}))
	}
	return bounds
}

// headerFields are the attributes of CloudEvents. Other headers are mostly about transport, so they are only named.
func (r *Result) headerFields(rows []row) (fields []*field) {
	var others []string
	for _, name := range r.headerNames(rows) {
		if strings.HasPrefix(name, "ce_") && name == Name(name, "") {
			fields = append(fields, fieldOf(rows, "header:"+name, name, func(t *value.Tree, r row) { addHeader(t, r.record.Headers, name) }))
		} else {
			others = append(others, name)
		}
	}
	if others != nil {
		r.guess("", fmt.Sprintf(`The table keeps these headers only in a column with from = "header:NAME": %+.40q.`, others))
	}
	if r.hasEvents = fields != nil; r.hasEvents && r.hasTombstones {
		r.guess("", `Events without data count as tombstones. To keep them, set tombstones = "row" and make the value's columns nullable.`)
	}
	return fields
}

func (r *Result) headerNames(rows []row) (names []string) {
	for _, row := range rows {
		for _, h := range row.record.Headers {
			if len(names) < maxMembers && !slices.Contains(names, h.Name) && (h.Name != value.CSVHeader || r.Contract.Format != spec.CSV) {
				names = append(names, h.Name)
			}
		}
	}
	return names
}

func addHeader(t *value.Tree, headers []frame.Header, name string) {
	for _, h := range slices.Backward(headers) {
		if h.Name == name {
			if h.Value != nil {
				t.Plain(h.Value)
			}
			return
		}
	}
}

// chooseOutside types a key or a header. Those are names more often than numbers, so text stays text unless it is a time.
func chooseOutside(f *field, seen []value.Value) choice {
	switch {
	case slices.ContainsFunc(seen, isBinary):
		return plain(sdk.TypeBytes, "Not always text.")
	case slices.ContainsFunc(seen, value.Value.Untyped) && !all(seen, likeTimestamp):
		return plain(sdk.TypeString, "")
	}
	return choose(f.name, seen)
}

func isBinary(v value.Value) bool {
	return v.Kind() == value.Bytes || v.Untyped() && serde.IsBinary([]byte(v.Text()))
}
