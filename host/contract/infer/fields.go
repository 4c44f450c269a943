package infer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/twg-io/twg/host/contract/value"
)

const (
	maxColumns = 250
	// An object becomes columns unless it lies deeper, or has more fields, than this.
	maxDepth   = 3
	maxMembers = 50
)

// field is a place in the records, with one value, perhaps a missing one, for each.
type field struct {
	// origin is empty in the value, and otherwise as from spells it.
	origin string
	path   []string
	values []value.Value
	// label is what the name is made from.
	label, name, remark string
}

func (f *field) inValue() bool { return f.origin == "" }

func (f *field) pointer() string { return value.Pointer(f.path...) }

func (f *field) from() string {
	switch {
	case f.origin != "" && f.path != nil:
		return f.origin + ":" + f.pointer()
	case len(f.path) == 0:
		return cmp.Or(f.origin, "value")
	case len(f.path) == 1 && f.path[0] == f.name:
		return ""
	}
	return f.pointer()
}

func (f *field) child(step string) *field {
	c := &field{origin: f.origin, path: append(slices.Clip(f.path), step), label: f.label + " " + step, values: make([]value.Value, len(f.values))}
	for i, v := range f.values {
		c.values[i] = v.At(c.path[len(f.path):])
	}
	return c
}

func present(values []value.Value) []value.Value {
	return slices.DeleteFunc(slices.Clone(values), func(v value.Value) bool { return v.Kind() == value.Missing || v.Kind() == value.Null })
}

func is(kind value.Kind) func(value.Value) bool {
	return func(v value.Value) bool { return v.Kind() == kind }
}

func (r row) isObject() bool { return r.value.Kind() == value.Object }

// withoutStrays keeps a few records that are no objects from spoiling the table.
func withoutStrays(rows []row) []row {
	if 2*count(rows, row.isObject) <= len(rows) {
		return rows
	}
	return slices.DeleteFunc(rows, func(r row) bool { return !r.isObject() })
}

// fields are those that become columns.
func (r *Result) fields(rows []row) []*field {
	root := &field{}
	for _, row := range rows {
		root.values = append(root.values, row.value)
	}
	names, _ := memberNames(root.values)
	if i := slices.IndexFunc(names, unwritable); i >= 0 {
		r.guess("", fmt.Sprintf("A pipeline file cannot name fields like %+q, which is not in Unicode's composed form. They are kept in the column other.", names[i]))
	}
	if names = slices.DeleteFunc(names, unwritable); len(names) == 0 || !all(rows, row.isObject) {
		root.label, root.remark = "value", "The records have no fields to make columns of."
		return []*field{root}
	}
	fields := root.expand(names, nil)
	if len(fields) > maxColumns {
		r.guess("", fmt.Sprintf("Only the first %d fields have a column. The rest is kept in the column other.", maxColumns))
	}
	return fields[:min(len(fields), maxColumns)]
}

// unwritable is a name that HCL would change when it reads it.
func unwritable(name string) bool { return !norm.NFC.IsNormalString("/" + name) }

// memberNames are in the order in which they first appear.
func memberNames(values []value.Value) (names []string, uses int) {
	known := map[string]bool{}
	for _, v := range values {
		if v.Kind() != value.Object {
			continue
		}
		for m := range v.Members() {
			if uses++; !known[m.Name()] {
				known[m.Name()], names = true, append(names, m.Name())
			}
		}
	}
	return names, uses
}

func (f *field) expand(names []string, out []*field) []*field {
	for _, name := range names {
		if len(out) > maxColumns {
			break
		}
		child := f.child(name)
		if name == "properties" && f.isGeoJSON("Feature") {
			child.label = f.label
		}
		if name == "coordinates" && f.isGeoJSON("Point") && all(present(child.values), is(value.List)) {
			out = append(out, child.coordinates()...)
		} else {
			out = child.flatten(out)
		}
	}
	return out
}

func (f *field) flatten(out []*field) []*field {
	seen := present(f.values)
	names, uses := memberNames(seen)
	namesAreData := len(names) > maxMembers || len(names) > 10 && 5*uses < len(names)*len(seen)
	if len(names) == 0 || namesAreData || len(f.path) > maxDepth || !all(scalars(seen), is(value.Object)) || slices.ContainsFunc(names, unwritable) {
		return append(out, f)
	}
	first := len(out)
	out = f.expand(names, out)
	if len(f.path) == 1 && len(out) > first {
		out[first].remark = strings.TrimSpace(fmt.Sprintf("The object %s is spread over columns; one of type json would keep it whole. %s", f.pointer(), out[first].remark))
	}
	return out
}

func (f *field) isGeoJSON(kind string) bool {
	return all(present(f.values), func(v value.Value) bool { return v.Field("type").Text() == kind })
}

func (f *field) coordinates() []*field {
	x, y, z := f.child("0"), f.child("1"), f.child("2")
	x.label, y.label, z.label = "longitude", "latitude", "altitude"
	if len(present(z.values)) == 0 {
		return []*field{x, y}
	}
	z.remark = "A GeoJSON point's third number; some use it for a depth."
	return []*field{x, y, z}
}
