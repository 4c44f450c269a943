package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var keyTypes = []sdk.TypeKind{sdk.TypeInt32, sdk.TypeInt64, sdk.TypeString, sdk.TypeUUID, sdk.TypeDecimal, sdk.TypeDate, sdk.TypeTimestamp, sdk.TypeBytes, sdk.TypeBool}

// findKey sets a key only on good grounds: an upsert by the wrong one overwrites rows.
func (r *Result) findKey(fields []*field, rows []row) {
	var eligible []*field
	for i, c := range r.Contract.Columns {
		if !c.Nullable && slices.Contains(keyTypes, c.Type.Kind) {
			eligible = append(eligible, fields[i])
		}
	}
	r.chooseKey(recordKey(eligible, rows), r.candidates(eligible))
}

// chooseKey prefers a record's own id to its key, which often only picks the partition.
func (r *Result) chooseKey(key, candidates []string) {
	own := slices.IndexFunc(candidates, func(name string) bool { return name == "id" || name == strings.TrimSuffix(r.Contract.Name, "s")+"_id" })
	switch list := strings.Join(candidates, ", "); {
	case len(key) > 0 && (own < 0 || r.Contract.Envelope != "" || slices.Contains(key, candidates[own])):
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

func (r *Result) candidates(fields []*field) (candidates []string) {
	for _, f := range fields {
		if keyName.MatchString(f.name) && (unique(f.values) || r.Contract.Envelope != "") {
			candidates = append(candidates, f.name)
		}
	}
	return candidates
}

func unique(values []value.Value) bool {
	seen := map[string]bool{}
	for _, v := range values {
		seen[spell(v)] = true
	}
	return len(seen) == len(values)
}
