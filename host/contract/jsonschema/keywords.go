package jsonschema

import (
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
)

// References can form a circle, or double with each hop.
const maxHops, maxSteps = 32, 100_000

// shape reads the keywords that say what kind of value a schema allows.
func (w *walk) shape(schema value.Value, hops int) shape {
	if schema.Kind() == value.Bool && !schema.Bool() || isEmptyObject(schema.Field("not")) {
		return shape{}
	}
	if w.steps++; schema.Kind() != value.Object || hops > maxHops || w.steps > maxSteps {
		return shapeOf(allKinds)
	}
	s := w.composed(schema, hops+1)
	if nullable := schema.Field("nullable"); nullable.Kind() == value.Bool && nullable.Bool() { // as in OpenAPI
		s = s.settled()
		s["null"] = nil
	}
	return s
}

// composed puts what a schema inherits before its own, which is the order of the columns.
func (w *walk) composed(schema value.Value, hops int) shape {
	s, own := shapeOf(allKinds), kinds(schema)
	if text(schema, "$ref") != "" {
		if s, own = w.shape(w.follow(schema), hops), allKinds; w.around[&schema[0]].ignoresBesideRef() {
			return s
		}
	}
	for part := range schema.Field("allOf").Members() {
		s = s.and(w.shape(part, hops))
	}
	s = s.and(shapeOf(own, schema))
	for _, keyword := range []string{"oneOf", "anyOf"} {
		if branches := schema.Field(keyword); branches != nil && s.settled().allowsAll() {
			s = s.and(w.either(branches, hops))
		}
	}
	return s
}

// ignoresBesideRef is true up to draft 7.
func (r *resource) ignoresBesideRef() bool {
	return strings.Contains(text(r.document, "$schema"), "/draft-0")
}

func (w *walk) either(branches value.Value, hops int) shape {
	s := shape{}
	for branch := range branches.Members() {
		s.add(w.shape(branch, hops).settled())
	}
	return s
}

func kinds(schema value.Value) []string {
	switch kind := schema.Field("type"); {
	case kind.Kind() == value.String:
		return known([]string{kind.Text()})
	case kind != nil:
		return known(texts(kind))
	case schema.Field("const") != nil:
		return kindsOf(schema.Field("const"))
	}
	return kindsOf(slices.Collect(schema.Field("enum").Members())...)
}

var constantKinds = map[value.Kind]string{value.Null: "null", value.Bool: "boolean", value.String: "string"}

func kindsOf(constants ...value.Value) (kinds []string) {
	for _, v := range constants {
		kind := constantKinds[v.Kind()]
		if _, scale, small := v.Small(); v.Kind() == value.Number && small && scale == 0 {
			kind = "integer"
		}
		kinds = append(kinds, kind)
	}
	return known(kinds)
}

// known allows anything unless kinds are given, and all are JSON Schema's.
func known(kinds []string) []string {
	if len(kinds) == 0 || slices.ContainsFunc(kinds, func(k string) bool { return !slices.Contains(allKinds, k) }) {
		return allKinds
	}
	return kinds
}

func isEmptyObject(v value.Value) bool { return v.Kind() == value.Object && len(v) == 1 }

func texts(lists ...value.Value) (out []string) {
	for _, list := range lists {
		for item := range list.Members() {
			out = append(out, item.Text())
		}
	}
	return out
}
