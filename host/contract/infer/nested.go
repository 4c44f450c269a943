package infer

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/host/contract/value"
)

// spellsObject reports whether v is a JSON object in a string.
func spellsObject(v value.Value) bool {
	return v.Kind() == value.String && strings.HasPrefix(strings.TrimSpace(v.Text()), "{") && new(value.Tree).Extended(expanded(v)).Kind() == value.Object
}

func expanded(v value.Value, path ...string) value.Value {
	if v == nil {
		return nil
	}
	var t value.Tree
	t.Copy(v)
	_ = t.Expand(path) // the contract will refuse the record, and try says so
	return t.Root()
}

// expandRows looks into values that were encoded twice, and into such fields of plain JSON.
// A table's column stays one column.
func (r *Result) expandRows(rows []row) {
	if 2*count(rows, func(r row) bool { return spellsObject(r.value) }) > len(rows) {
		r.expandAt(rows, "value")
		r.expandKeys(rows)
	}
	if r.Contract.Envelope != "" || r.Contract.Format != spec.JSON {
		return
	}
	for _, f := range new(Result).fields(withoutStrays(slices.Clone(rows))) {
		if seen := present(f.values); f.path != nil && len(seen) > 0 && all(seen, spellsObject) {
			r.expandAt(rows, f.pointer(), f.path...)
		}
	}
}

func (r *Result) expandAt(rows []row, place string, path ...string) {
	for i := range rows {
		rows[i].value = expanded(rows[i].value, path...)
	}
	r.Contract.NestedJSON = append(r.Contract.NestedJSON, place)
	r.guess("", fmt.Sprintf("The text at %s is read as JSON. A record with other text there is refused.", place))
}

func (r *Result) expandKeys(rows []row) {
	if keys := present(keysOf(rows).values); len(keys) == 0 || !all(keys, spellsObject) {
		return
	}
	for i := range rows {
		rows[i].key = expanded(rows[i].key)
	}
	r.Contract.NestedJSON = append(r.Contract.NestedJSON, "key")
}

// scalars replaces the objects that stand for one in MongoDB's Extended JSON.
func scalars(values []value.Value) []value.Value {
	out := slices.Clone(values)
	for i, v := range values {
		if v.Kind() == value.Object {
			out[i] = new(value.Tree).Extended(v)
		}
	}
	return out
}

// extendedDecimals keeps exact what MongoDB keeps so, whatever the sample's digits.
func extendedDecimals(values []value.Value) []choice {
	const leastScale = 2
	if !slices.ContainsFunc(values, func(v value.Value) bool { return v.Field("$numberDecimal") != nil }) {
		return nil
	}
	whole, scale := digits(scalars(values))
	scale = max(scale, leastScale)
	return []choice{decimal(whole+scale, scale, fmt.Sprintf("A decimal in MongoDB. More than %d decimals are refused.", scale))}
}
