package avro

import (
	"slices"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/sdk"
)

var plainTypes = map[kind]sdk.TypeKind{
	kindBoolean: sdk.TypeBool, kindInt: sdk.TypeInt32, kindLong: sdk.TypeInt64,
	kindFloat: sdk.TypeFloat32, kindDouble: sdk.TypeFloat64, kindString: sdk.TypeString,
	kindEnum: sdk.TypeString, kindBytes: sdk.TypeBytes, kindFixed: sdk.TypeBytes, kindMap: sdk.TypeJSON,
}

// Column is a column, without a name, that takes the values of s.
func (s *Schema) Column() sdk.Column {
	c := s.column(&derive.Nesting{})
	c.Doc = s.doc
	return c
}

func (s *Schema) column(n *derive.Nesting) sdk.Column {
	all := s.choices()
	values := slices.DeleteFunc(slices.Clone(all), func(b *Schema) bool { return b.kind == kindNull })
	c := sdk.Column{Type: derive.JSON, Nullable: len(values) < len(all)}
	if len(values) == 1 {
		c.Type = values[0].columnType(n)
	}
	return c
}

func (s *Schema) columnType(n *derive.Nesting) sdk.Type {
	if t, ok := derive.Connect(s.connect, s.precision, s.scale); ok {
		return t
	}
	switch {
	case s.logical.Kind == sdk.TypeDecimal && !s.isBigDecimal():
		return derive.Decimal(s.precision, s.scale)
	case s.logical.Kind == sdk.TypeTime:
		return sdk.Type{Kind: sdk.TypeTime}
	case s.logical.Kind != "":
		return s.logical
	case s.kind == kindArray:
		return n.List(s, func() sdk.Type { return s.items.column(n).Type })
	case s.kind == kindRecord:
		return n.Struct(s, func() []sdk.Column { return s.fieldColumns(n) })
	}
	return sdk.Type{Kind: plainTypes[s.kind]}
}

func (s *Schema) fieldColumns(n *derive.Nesting) []sdk.Column {
	columns := make([]sdk.Column, len(s.fields))
	for i, f := range s.fields {
		columns[i] = f.schema.column(n)
		columns[i].Name, columns[i].Doc = f.name, f.doc
	}
	return columns
}
