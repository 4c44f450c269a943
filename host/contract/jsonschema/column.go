// Package jsonschema derives column types from a JSON Schema. It validates no record.
package jsonschema

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

// References can form a circle, or double with each hop.
const maxHops, maxSteps = 16, 100_000

var plainTypes = map[string]sdk.TypeKind{
	"boolean": sdk.TypeBool, "integer": sdk.TypeInt64, "number": sdk.TypeFloat64, "string": sdk.TypeString,
}

var stringFormats = map[string]sdk.Type{
	"date-time": derive.Timestamp(sdk.Microseconds, false), "date": {Kind: sdk.TypeDate}, "uuid": {Kind: sdk.TypeUUID},
}

// Column is a column, without a name, for what the document of a name describes.
// Read is asked for it and for those that it refers to.
func Column(name string, read func(name string) (string, error)) (sdk.Column, error) {
	w := walk{read: read, documents: map[string]value.Value{}}
	root := w.document(name)
	c := w.column(place{root, root})
	return c, w.err
}

type walk struct {
	read      func(string) (string, error)
	documents map[string]value.Value
	nesting   derive.Nesting
	steps     int
	err       error
}

// place is a schema and the document that it is in.
type place struct {
	value.Value
	document value.Value
}

func (w *walk) document(name string) value.Value {
	if w.documents[name] == nil && w.err == nil {
		var t value.Tree
		text, err := w.read(name)
		if err = cmp.Or(err, t.JSON([]byte(text))); err != nil {
			w.err = fmt.Errorf("%s: %w", name, err)
		}
		w.documents[name] = t.Root()
	}
	return w.documents[name]
}

func (w *walk) column(p place) sdk.Column {
	c := sdk.Column{Type: derive.JSON, Doc: p.Field("description").Text()}
	var values []choice
	for _, choice := range w.choices(p, 0) {
		c.Nullable = c.Nullable || choice.kind == "null" || choice.kind == ""
		if choice.kind != "null" {
			values = append(values, choice)
		}
	}
	if len(values) == 1 {
		c.Type = w.columnType(values[0])
	}
	return c
}

// choice is a type that a value may have. Without a kind it may be anything.
type choice struct {
	kind string
	place
}

func (w *walk) choices(p place, hops int) (out []choice) {
	if w.steps++; hops > maxHops || w.steps > maxSteps {
		return []choice{{}}
	}
	if ref := p.Field("$ref").Text(); ref != "" {
		return w.choices(w.follow(p, ref), hops+1)
	}
	for _, kind := range kinds(p.Value) {
		out = append(out, choice{kind, p})
	}
	if out != nil {
		return out
	}
	for _, list := range []string{"oneOf", "anyOf", "allOf"} {
		for branch := range p.Field(list).Members() {
			out = append(out, w.choices(place{branch, p.document}, hops+1)...)
		}
	}
	if out == nil {
		return []choice{{}}
	}
	return out
}

func kinds(schema value.Value) []string {
	switch kind := schema.Field("type"); {
	case kind.Kind() == value.String:
		return []string{kind.Text()}
	case kind == nil && schema.Field("properties") != nil:
		return []string{"object"}
	default:
		return texts(kind)
	}
}

func (w *walk) follow(p place, ref string) place {
	name, pointer, _ := strings.Cut(ref, "#")
	if name != "" {
		p.document = w.document(name)
	}
	path := strings.Split(pointer, "/")
	if path[0] != "" { // an anchor
		return place{}
	}
	return place{p.document.At(path[1:]), p.document}
}

func (w *walk) columnType(c choice) sdk.Type {
	switch formatted, ok := stringFormats[c.Field("format").Text()]; {
	case c.kind == "object":
		return w.nesting.Struct(&c.Value[0], func() []sdk.Column { return w.properties(c.place) })
	case c.kind == "array":
		return w.nesting.List(&c.Value[0], func() sdk.Type { return w.column(place{c.Field("items"), c.document}).Type })
	case c.kind == "string" && ok:
		return formatted
	case c.kind == "number" && c.Field("title").Text() == value.ConnectDecimal:
		return connectDecimal(c.Field("connect.parameters"))
	}
	return sdk.Type{Kind: cmp.Or(plainTypes[c.kind], sdk.TypeJSON)}
}

func connectDecimal(parameters value.Value) sdk.Type {
	precision, _ := strconv.Atoi(parameters.Field("connect.decimal.precision").Text())
	scale, err := strconv.Atoi(parameters.Field("scale").Text())
	if err != nil {
		return derive.AnyDecimal
	}
	return derive.Decimal(precision, scale)
}

func (w *walk) properties(p place) (columns []sdk.Column) {
	required := texts(p.Field("required"))
	for property := range p.Field("properties").Members() {
		c := w.column(place{property, p.document})
		c.Name, c.Nullable = property.Name(), c.Nullable || !slices.Contains(required, property.Name())
		columns = append(columns, c)
	}
	return columns
}

func texts(list value.Value) (out []string) {
	for item := range list.Members() {
		out = append(out, item.Text())
	}
	return out
}
