package avro

import (
	"cmp"
	"errors"
	"fmt"
)

var primitives = map[string]kind{
	"null": kindNull, "boolean": kindBoolean, "int": kindInt, "long": kindLong,
	"float": kindFloat, "double": kindDouble, "bytes": kindBytes, "string": kindString,
}

// Parse returns the schema of the last text. Each may use the names that those before it define.
func Parse(texts ...string) (s *Schema, err error) {
	p := parser{}
	for _, text := range texts {
		tree, err := readJSON(text)
		if err != nil {
			return nil, err
		}
		if s, err = p.parse(tree, ""); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// parser has the named types by their full names.
type parser map[string]*Schema

func (p parser) parse(v any, namespace string) (*Schema, error) {
	switch v := v.(type) {
	case string:
		return p.lookup(v, namespace)
	case []any:
		return p.union(v, namespace)
	case map[string]any:
		return p.object(v, namespace)
	}
	return nil, errors.New("a type must be a name, an object or a list")
}

func (p parser) lookup(name, namespace string) (*Schema, error) {
	if k, ok := primitives[name]; ok {
		return &Schema{kind: k}, nil
	}
	if s := cmp.Or(p[fullName(namespace, name)], p[name]); s != nil {
		return s, nil
	}
	return nil, fmt.Errorf("the type %q is not defined", name)
}

func (p parser) union(branches []any, namespace string) (*Schema, error) {
	s := &Schema{kind: kindUnion}
	for _, v := range branches {
		b, err := p.parse(v, namespace)
		if err != nil {
			return nil, err
		}
		if b.kind == kindUnion {
			return nil, errors.New("a union cannot contain a union")
		}
		s.branches = append(s.branches, b)
	}
	s.severalRecords = len(s.Records()) > 1
	return s, nil
}

func (p parser) object(a attributes, namespace string) (*Schema, error) {
	switch a.text("type") {
	case "record", "error":
		return p.record(a, namespace)
	case "enum":
		return p.define(&Schema{kind: kindEnum, symbols: a.texts("symbols")}, a, namespace)
	case "fixed":
		return p.define(&Schema{kind: kindFixed, size: a.number("size", -1)}, a, namespace)
	case "array":
		items, err := p.parse(a["items"], namespace)
		return &Schema{kind: kindArray, items: items}, err
	case "map":
		items, err := p.parse(a["values"], namespace)
		return &Schema{kind: kindMap, items: items}, err
	}
	return p.annotated(a, namespace)
}

// annotated parses the type of a, which is a field or a wrapper around a type.
func (p parser) annotated(a attributes, namespace string) (*Schema, error) {
	s, err := p.parse(a["type"], namespace)
	if err != nil {
		return nil, err
	}
	return s.with(a), nil
}

func (p parser) define(s *Schema, a attributes, namespace string) (*Schema, error) {
	if own, ok := a["namespace"].(string); ok {
		namespace = own
	}
	s.name, s.doc = fullName(namespace, a.text("name")), a.text("doc")
	switch {
	case shortName(s.name) == "":
		return nil, fmt.Errorf("a type of the kind %q needs a name", a.text("type"))
	case s.size < 0:
		return nil, fmt.Errorf("the fixed type %q needs a size", s.name)
	}
	for _, alias := range a.texts("aliases") {
		s.aliases = append(s.aliases, fullName(namespaceOf(s.name), alias))
	}
	s.annotate(a)
	p[s.name] = s
	return s, nil
}

func (p parser) record(a attributes, namespace string) (*Schema, error) {
	s, err := p.define(&Schema{kind: kindRecord}, a, namespace)
	if err != nil {
		return nil, err
	}
	fields, ok := a["fields"].([]any)
	if !ok {
		return nil, fmt.Errorf("the record %q needs a list of fields", s.name)
	}
	taken := map[string]bool{"": true}
	for _, v := range fields {
		f, err := p.field(asAttributes(v), namespaceOf(s.name))
		if taken[f.name] {
			err = errors.New("each field needs a name of its own")
		}
		if err != nil {
			return nil, inField(f.name, err)
		}
		s.fields, taken[f.name] = append(s.fields, f), true
	}
	return s, nil
}

func (p parser) field(a attributes, namespace string) (f field, err error) {
	f = field{name: a.text("name"), doc: a.text("doc"), aliases: a.texts("aliases")}
	f.defaultsTo, f.hasDefault = a["default"]
	f.schema, err = p.annotated(a, namespace)
	return f, err
}
