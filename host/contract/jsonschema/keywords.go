package jsonschema

import (
	"maps"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
)

// maxHops bounds a chain of references.
const maxHops = 1000

// shape reads the keywords that say what kind of value a schema allows. The result is shared.
func (w *walk) shape(schema value.Value, hops int) shape {
	switch {
	case schema.Kind() == value.Bool && !schema.Bool():
		return shape{}
	case schema.Kind() != value.Object || hops > maxHops:
		return shapeOf(allKinds)
	case w.shapes[&schema[0]] == nil:
		w.shapes[&schema[0]] = shapeOf(allKinds) // for a circle of references
		w.shapes[&schema[0]] = withStated(schema, w.composed(schema, hops+1))
	}
	return w.shapes[&schema[0]]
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
	s = s.and(shapeOf(own, ownRules(schema)...))
	for _, keyword := range []string{"oneOf", "anyOf"} {
		if branches := schema.Field(keyword); branches != nil && s.allowsAll() {
			s = s.and(w.either(branches, hops))
		}
	}
	return s
}

// withStated keeps the kinds that a schema lists, which a part that was taken for an object would rule out.
func withStated(schema value.Value, s shape) shape {
	stated := shapeOf(texts(schema.Field("type")))
	if isTrue(schema.Field("nullable")) { // as in OpenAPI
		s, stated["null"] = s.settled(), nil
	}
	maps.Copy(stated, s)
	return stated
}

// typeKeywords are those that shape a column's type beyond its kind.
var typeKeywords = []string{"properties", "required", "items", "prefixItems", "format"}

// ownRules leaves out a schema that only validates, of which an allOf may have hundreds.
func ownRules(schema value.Value) rules {
	isArray := slices.Contains(kinds(schema), "array") && schema.Field("type") != nil
	if isArray || text(schema, "title") == value.ConnectDecimal || slices.ContainsFunc(typeKeywords, func(k string) bool { return schema.Field(k) != nil }) {
		return rules{schema}
	}
	return nil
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
	case isEmptyObject(schema.Field("not")):
		return nil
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

func isTrue(v value.Value) bool { return v.Kind() == value.Bool && v.Bool() }

func isEmptyObject(v value.Value) bool { return v.Kind() == value.Object && len(v) == 1 }

func texts(lists ...value.Value) (out []string) {
	for _, list := range lists {
		for item := range list.Members() {
			out = append(out, item.Text())
		}
	}
	return out
}
