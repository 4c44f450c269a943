package infer

import (
	"encoding/hex"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/serde"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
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
	if r.Contract.Keys.Window != "" {
		fields = nil // an aggregate may equal its key by chance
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
	return slices.EqualFunc(f.values, key.values, func(v, k value.Value) bool { return k == nil || v != nil && (spell(v) == spell(k) || spellsUUID(v, k)) })
}

func spellsUUID(v, key value.Value) bool {
	return len(key.Text()) == 16 && likeUUID(v) && strings.EqualFold(strings.ReplaceAll(v.Text(), "-", ""), hex.EncodeToString([]byte(key.Text())))
}

// allowMissingKeys keeps a column that is only informative from refusing records.
func (r *Result) allowMissingKeys(fields []*field) {
	for i, f := range fields {
		if f.origin == "key" && !slices.Contains(r.Contract.PrimaryKey, f.name) {
			r.Contract.Columns[i].Nullable = true
		}
	}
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
