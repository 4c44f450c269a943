// Package jsonschema derives column types from a JSON Schema. It validates no record.
package jsonschema

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

var plainTypes = map[string]sdk.TypeKind{
	"boolean": sdk.TypeBool, "integer": sdk.TypeInt64, "number": sdk.TypeFloat64, "string": sdk.TypeString,
}

var stringFormats = map[string]sdk.Type{
	"date-time": derive.Timestamp(sdk.Microseconds, false), "date": {Kind: sdk.TypeDate}, "uuid": {Kind: sdk.TypeUUID},
}

// Column is a column, without a name, for what the document of a name describes.
// Read is asked for it and for those that it may refer to, and answers fs.ErrNotExist for others.
func Column(name string, read func(name string) (string, error)) (sdk.Column, error) {
	w := walk{documents: newDocuments(read), shapes: map[any]shape{}}
	first, err := w.load(name, "")
	if err != nil {
		return sdk.Column{}, err
	}
	c := w.column(rules{first.root})
	return c, w.err
}

type walk struct {
	documents
	nesting derive.Nesting
	shapes  map[any]shape
}

func (w *walk) column(r rules) sdk.Column {
	s := shapeOf(allKinds)
	for _, schema := range r {
		s = s.and(w.shape(schema, 0))
	}
	s = s.settled()
	nullable := s.allows("null") || len(s) == 0 || slices.ContainsFunc(r.all("nullable"), isTrue)
	c := sdk.Column{Type: derive.JSON, Nullable: nullable, Doc: r.first("description").Text()}
	if delete(s, "null"); len(s) == 1 {
		for kind, r := range s {
			c.Type = w.columnType(kind, r)
		}
	}
	return c
}

func (w *walk) columnType(kind string, r rules) sdk.Type {
	switch formatted, ok := stringFormats[r.first("format").Text()]; {
	case kind == "object":
		return w.nesting.Struct(r.identity("properties"), func() []sdk.Column { return w.properties(r) })
	case kind == "array" && len(r) > 0:
		return w.nesting.List(r.identity("items"), func() sdk.Type { return w.elementType(r) })
	case kind == "string" && ok:
		return formatted
	case kind == "number" && r.first("title").Text() == value.ConnectDecimal:
		return connectDecimal(r.first("connect.parameters"))
	}
	return sdk.Type{Kind: cmp.Or(plainTypes[kind], sdk.TypeJSON)}
}

func (w *walk) elementType(r rules) sdk.Type {
	if r.first("prefixItems") != nil { // a tuple, of which items only describes the rest
		return derive.JSON
	}
	return w.column(r.all("items")).Type
}

func connectDecimal(parameters value.Value) sdk.Type {
	precision, _ := strconv.Atoi(parameters.Field("connect.decimal.precision").Text())
	scale, err := strconv.Atoi(parameters.Field("scale").Text())
	if err != nil {
		return derive.AnyDecimal
	}
	return derive.Decimal(precision, scale)
}

func (w *walk) properties(r rules) (columns []sdk.Column) {
	names, byName := r.properties()
	required := texts(r.all("required")...)
	for _, name := range names {
		c := w.column(byName[name])
		c.Name, c.Nullable = name, c.Nullable || !slices.Contains(required, name)
		columns = append(columns, c)
	}
	return columns
}

func (r rules) properties() (names []string, byName map[string]rules) {
	byName = map[string]rules{}
	for _, properties := range r.all("properties") {
		for p := range properties.Members() {
			if byName[p.Name()] == nil {
				names = append(names, p.Name())
			}
			byName[p.Name()] = append(byName[p.Name()], p)
		}
	}
	return names, byName
}
