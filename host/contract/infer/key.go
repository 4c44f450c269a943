package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var keyTypes = []sdk.TypeKind{sdk.TypeInt32, sdk.TypeInt64, sdk.TypeString, sdk.TypeUUID, sdk.TypeDecimal, sdk.TypeDate, sdk.TypeTime, sdk.TypeTimestamp, sdk.TypeBytes, sdk.TypeBool}

// findKey sets a key only on good grounds: an upsert by the wrong one overwrites rows.
func (r *Result) findKey(fields, key []*field, rows []row) {
	var eligible []*field
	for i, c := range r.Contract.Columns {
		if !c.Nullable && slices.Contains(keyTypes, c.Type.Kind) {
			eligible = append(eligible, fields[i])
		}
	}
	if r.Contract.MongoDB() {
		r.chooseKey(documentKey(fields, eligible), nil)
	} else if parts := newestKey(rows); r.Contract.Envelope == "" || parts == nil || r.Contract.Keys.Window != "" {
		r.choosePlainKey(recordKey(eligible, key, rows), all(key, (*field).inValue), candidates(eligible, rows))
	} else if key := r.sourceKey(fields, parts); key != nil {
		r.chooseKey(key, candidates(eligible, rows))
	}
}

// documentKey is all of _id, or nothing.
func documentKey(fields, eligible []*field) (key []string) {
	for _, f := range fields {
		if f.path == nil || f.path[0] != "_id" {
			continue
		}
		if key = append(key, f.name); !slices.Contains(eligible, f) {
			return nil
		}
	}
	return key
}

func newestKey(rows []row) (parts []string) {
	for i := len(rows) - 1; i >= 0 && parts == nil; i-- {
		parts, _ = memberNames([]value.Value{rows[i].key})
	}
	return parts
}

// sourceKey is the whole key or none: by a part of it, rows would replace each other.
func (r *Result) sourceKey(fields []*field, parts []string) (key []string) {
	for _, part := range parts {
		i := slices.IndexFunc(fields, func(f *field) bool { return slices.Equal(f.path, []string{part}) })
		if i < 0 || !canBeKey(r.Contract.Columns[i].Column) {
			r.guess("", fmt.Sprintf("An upsert needs a primary_key with all that the records' keys hold: %+q. %+q has no column that is required and of a plain type.", parts, part))
			return nil
		}
		key = append(key, fields[i].name)
	}
	return key
}

func canBeKey(c sdk.Column) bool {
	return !c.Nullable && c.Type.Kind != sdk.TypeJSON && c.Type.Kind != sdk.TypeList
}

// choosePlainKey trusts a key that the value does not repeat only where the topic shows that it is a table, and has no other.
func (r *Result) choosePlainKey(key []string, repeated bool, candidates []string) {
	switch {
	case r.Contract.Keys.Window != "":
		r.chooseKey(key, nil)
	case repeated || r.hasTombstones && !r.hasEvents && candidates == nil:
		r.chooseKey(key, candidates)
	case key != nil:
		r.chooseKey(nil, append(candidates, strings.Join(key, " with ")))
	default:
		r.chooseKey(nil, candidates)
	}
}

// chooseKey prefers a record's own id to its key, which often only picks the partition.
func (r *Result) chooseKey(key, candidates []string) {
	own := slices.IndexFunc(candidates, func(name string) bool { return name == "id" || name == strings.TrimSuffix(r.Contract.Name, "s")+"_id" })
	switch list := strings.Join(candidates, ", "); {
	case len(key) > 0 && (own < 0 || r.Contract.Envelope == spec.Debezium || slices.Contains(key, candidates[own])):
		r.Contract.PrimaryKey = key
		r.guess("", "The primary key is what the records' keys hold. An upsert keeps one row for each; an append keeps all.")
	case own >= 0:
		r.Contract.PrimaryKey = []string{candidates[own]}
		r.guess("", fmt.Sprintf("The primary key is a guess, and matters only to an upsert. Candidates: %s.", list))
	case len(candidates) > 0:
		r.guess("", fmt.Sprintf("An upsert needs a primary_key. Candidates: %s.", list))
	}
}

// recordKey names the columns that hold the records' keys, if all can be in a primary key.
func recordKey(eligible, key []*field, rows []row) (names []string) {
	for _, f := range key {
		if !slices.Contains(eligible, f) || slices.ContainsFunc(rows, func(r row) bool { return r.key == nil }) {
			return nil
		}
		names = append(names, f.name)
	}
	return names
}

// guardTombstones keeps a key that stands for something else from being deleted as the primary key.
func (r *Result) guardTombstones(fields []*field, rows []row) {
	keys := keysOf(rows)
	if len(r.Contract.PrimaryKey) != 1 || r.Contract.Envelope == spec.Debezium {
		return
	}
	f := fields[slices.IndexFunc(fields, func(f *field) bool { return f.name == r.Contract.PrimaryKey[0] })]
	for i, key := range keys.values {
		if key.Kind() < value.List {
			continue
		}
		if keys.values[i] = key.At(f.path); keys.values[i] == nil { // as a tombstone's is looked up
			keys.values[i] = key.Field(f.name)
		}
	}
	if !f.inValue() || f.repeats(keys) {
		return
	}
	r.Contract.Tombstones = spec.RefuseTombstones
	r.guess("", fmt.Sprintf("Tombstones are refused, because the records' keys are not always their %s and could delete other rows.", f.name))
}

func spell(v value.Value) string { return strings.Trim(string(v.AppendJSON(nil)), `"`) }

func candidates(fields []*field, rows []row) (candidates []string) {
	for _, f := range fields {
		if f.origin != "key" && keyName.MatchString(f.name) && unique(f, rows) {
			candidates = append(candidates, f.name)
		}
	}
	return candidates
}

func unique(f *field, rows []row) bool {
	seen := map[string]bool{}
	for i, v := range f.values {
		if seen[spell(v)] && !rows[i].repeats {
			return false
		}
		seen[spell(v)] = true
	}
	return true
}
