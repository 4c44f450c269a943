package jsonschema

import (
	"slices"

	"github.com/twg-io/twg/host/contract/value"
)

// maxRules bounds the schemas that apply to one value. Ignoring others only loosens its type.
const maxRules = 64

var allKinds = []string{"null", "boolean", "integer", "number", "string", "array", "object"}

// shape has the kinds that a value may be of, each with the schemas that then apply.
type shape map[string]rules

// rules are schemas that all apply to one value.
type rules []value.Value

func shapeOf(kinds []string, schemas ...value.Value) shape {
	s := shape{}
	for _, kind := range kinds {
		s[kind] = schemas
	}
	return s
}

func (s shape) allows(kind string) bool {
	_, ok := s[kind]
	return ok
}

func (s shape) allowsAll() bool { return len(s) >= len(allKinds) }

// and is the shape of the values that have both.
func (s shape) and(other shape) shape {
	both := shape{}
	for kind := range s {
		if other.allows(kind) {
			both[kind] = s[kind].with(other[kind])
		}
	}
	if !both.allows("number") && (s.allows("integer") && other.allows("number") || s.allows("number") && other.allows("integer")) {
		both["integer"] = nil
	}
	return both
}

// add makes s allow the values of other too. If both have a kind, no schema is sure to apply to it.
func (s shape) add(other shape) {
	for kind, schemas := range other {
		if s.allows(kind) {
			schemas = nil
		}
		s[kind] = schemas
	}
}

// settled takes what has properties and no type for an object.
func (s shape) settled() shape {
	if s.allowsAll() && len(s["object"].all("properties")) > 0 {
		return shape{"object": s["object"]}
	}
	return s
}

func (r rules) with(others rules) rules {
	r = slices.Clip(r)
	for _, other := range others {
		if len(r) < maxRules && !slices.ContainsFunc(r, func(v value.Value) bool { return &v[0] == &other[0] }) {
			r = append(r, other)
		}
	}
	return r
}

// all returns the values that the schemas have for a keyword.
func (r rules) all(keyword string) (found []value.Value) {
	for _, schema := range r {
		if v := schema.Field(keyword); v != nil {
			found = append(found, v)
		}
	}
	return found
}

func (r rules) first(keyword string) value.Value { return append(r.all(keyword), nil)[0] }

// identity is equal for rules that have a keyword from the same schemas.
func (r rules) identity(keyword string) (id [maxRules]any) {
	for i, v := range r.all(keyword) {
		id[i] = &v[0]
	}
	return id
}
