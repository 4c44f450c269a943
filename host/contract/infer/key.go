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
func (r *Result) findKey(fields []*field, rows []row) {
	var eligible []*field
	for i, c := range r.Contract.Columns {
		if !c.Nullable && slices.Contains(keyTypes, c.Type.Kind) {
			eligible = append(eligible, fields[i])
		}
	}
	if parts := newestKey(rows); r.Contract.Envelope == "" || parts == nil {
		r.chooseKey(recordKey(eligible, rows), candidates(eligible, rows))
	} else if key := r.sourceKey(fields, parts); key != nil {
		r.chooseKey(key, candidates(eligible, rows))
	}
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

// recordKey names the columns that repeat the records' keys.
func recordKey(fields []*field, rows []row) (names []string) {
	keys := &field{}
	for _, r := range rows {
		keys.values = append(keys.values, r.key)
	}
	parts, _ := memberNames(keys.values)
	if len(parts) == 0 {
		return appendCopy(nil, fields, keys)
	}
	for _, part := range parts[:min(len(parts), maxMembers)] {
		namesakes := slices.DeleteFunc(slices.Clone(fields), func(f *field) bool { return !slices.Equal(f.path, []string{part}) })
		names = appendCopy(names, namesakes, keys.child(part))
	}
	if len(names) < len(parts) {
		return nil
	}
	return names
}

// appendCopy appends the name of the first field that always has the key's value.
func appendCopy(names []string, fields []*field, key *field) []string {
	same := func(a, b value.Value) bool { return b != nil && spell(a) == spell(b) }
	if i := slices.IndexFunc(fields, func(f *field) bool { return slices.EqualFunc(f.values, key.values, same) }); i >= 0 {
		return append(names, fields[i].name)
	}
	return names
}

func spell(v value.Value) string { return strings.Trim(string(v.AppendJSON(nil)), `"`) }

func candidates(fields []*field, rows []row) (candidates []string) {
	for _, f := range fields {
		if keyName.MatchString(f.name) && unique(f, rows) {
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
