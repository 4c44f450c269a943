package config

import (
	"fmt"
	"maps"
	"slices"

	"github.com/hashicorp/hcl/v2"
	"github.com/hashicorp/hcl/v2/hclsyntax"
	"github.com/zclconf/go-cty/cty"
	"github.com/zclconf/go-cty/cty/convert"
)

// attribute defines a host attribute: its field in T, its default and its valid
// values. docs/config.md is checked against these tables.
type attribute[T any] struct {
	name string
	typ  cty.Type
	// def is the default, if there is one.
	def string
	// set stores the value in T. Its error tells the user what to write instead, without
	// quoting the value.
	set func(T, cty.Value) error
}

// decodeAttributes decodes a body's attributes or their defaults into one value and
// returns their ranges. elsewhere, if not nil, explains misplaced names.
func decodeAttributes[T any](d *decoder, body *hclsyntax.Body, where string, table []attribute[T], into T, elsewhere func(string) string) map[string]hcl.Range {
	places := map[string]hcl.Range{}
	for _, a := range table {
		got, ok := body.Attributes[a.name]
		if !ok {
			setDefault(a, into)
			continue
		}
		places[a.name] = got.Range()
		if a.name != tokenName && a.name != passwordName {
			d.doc.show(got.Range())
		}
		if v, ok := d.value(got.Expr, a.typ); !ok {
			d.doc.doubt(a.name, got.Range())
		} else if err := a.set(into, v); err != nil {
			d.doc.doubt(a.name, got.Range())
			d.problem(got.Expr.Range(), "Invalid "+a.name, err.Error())
		}
	}
	reportUnknown(d, body, where, table, elsewhere)
	return places
}

func setDefault[T any](a attribute[T], into T) {
	if a.def == "" {
		return
	}
	v, err := convert.Convert(cty.StringVal(a.def), a.typ)
	if err == nil {
		err = a.set(into, v)
	}
	if err != nil {
		panic(fmt.Sprintf("config: default of %s: %v", a.name, err))
	}
}

func reportUnknown[T any](d *decoder, body *hclsyntax.Body, where string, table []attribute[T], elsewhere func(string) string) {
	known := namesOf(table)
	for _, name := range slices.Sorted(maps.Keys(body.Attributes)) {
		if slices.Contains(known, name) {
			continue
		}
		meant, advice := explain(name, false, known)
		switch {
		case isBlockIn(where, name):
			meant, advice = name, fmt.Sprintf("%s is a block: write %[1]s { ... }, without an equals sign.", name)
		case elsewhere != nil && elsewhere(name) != "":
			advice = elsewhere(name)
		}
		at := body.Attributes[name].NameRange
		d.doc.doubt(meant, at)
		d.problem(at, "Unknown attribute", fmt.Sprintf("There is no attribute %q %s. %s", name, where, advice))
	}
}

// value evaluates a host attribute. The result is never shown, because it may come
// from env().
func (d *decoder) value(expr hclsyntax.Expression, want cty.Type) (cty.Value, bool) {
	v, ok := d.eval(expr)
	if !ok {
		return cty.NilVal, false
	}
	v, _ = v.UnmarkDeep()
	v, err := convert.Convert(v, want)
	switch {
	case err != nil:
		d.problem(expr.Range(), "Wrong type", fmt.Sprintf("Write %s here.", typeName(want)))
		return cty.NilVal, false
	case !v.IsWhollyKnown() && len(d.doc.withheld) > 0:
		return cty.NilVal, false
	case v.IsNull() || !v.IsWhollyKnown():
		d.problem(expr.Range(), "No value", fmt.Sprintf("Write %s here, or leave the attribute out.", typeName(want)))
		return cty.NilVal, false
	}
	return v, true
}

// typeName describes a type for messages.
func typeName(t cty.Type) string {
	switch {
	case t == cty.String:
		return "a string"
	case t == cty.DynamicPseudoType:
		return "a value"
	case t == cty.Number:
		return "a number"
	case t == cty.Bool:
		return "true or false"
	case t.IsListType() || t.IsSetType():
		return "a list, each element " + typeName(t.ElementType())
	case t.IsMapType():
		return "a map, each value " + typeName(t.ElementType())
	case t.IsObjectType():
		return "an object { name = value, ... }"
	}
	return "a " + t.FriendlyName()
}
