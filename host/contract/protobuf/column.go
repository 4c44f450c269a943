package protobuf

import (
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/twg-io/twg/host/contract/derive"
	"github.com/twg-io/twg/sdk"
)

// The numbers of Confluent's option field_meta, and of the params in it.
const metaNumber, paramsNumber = 1088, 2

var plainTypes = map[protoreflect.Kind]sdk.TypeKind{
	protoreflect.BoolKind: sdk.TypeBool, protoreflect.FloatKind: sdk.TypeFloat32, protoreflect.DoubleKind: sdk.TypeFloat64,
	protoreflect.Int32Kind: sdk.TypeInt32, protoreflect.Sint32Kind: sdk.TypeInt32, protoreflect.Sfixed32Kind: sdk.TypeInt32,
	protoreflect.Int64Kind: sdk.TypeInt64, protoreflect.Sint64Kind: sdk.TypeInt64, protoreflect.Sfixed64Kind: sdk.TypeInt64,
	protoreflect.Uint32Kind: sdk.TypeInt64, protoreflect.Fixed32Kind: sdk.TypeInt64,
	protoreflect.StringKind: sdk.TypeString, protoreflect.EnumKind: sdk.TypeString, protoreflect.BytesKind: sdk.TypeBytes,
}

// Column is a column, without a name, that takes such messages.
func (m *Message) Column() sdk.Column {
	return sdk.Column{Type: m.columnType(&derive.Nesting{}), Doc: comment(m.desc)}
}

func (m *Message) columnType(n *derive.Nesting) sdk.Type {
	switch {
	case m.known == nil:
		return n.Struct(m, func() []sdk.Column { return m.fieldColumns(n) })
	case m.known.column.Kind == "":
		return m.fields[0].columnType(n)
	}
	return m.known.column
}

func (m *Message) fieldColumns(n *derive.Nesting) []sdk.Column {
	columns := make([]sdk.Column, len(m.fields))
	for i := range m.fields {
		f := &m.fields[i]
		columns[i] = sdk.Column{Name: f.name, Type: f.columnType(n), Nullable: f.nullable, Doc: comment(f.desc)}
	}
	return columns
}

func (f *field) columnType(n *derive.Nesting) sdk.Type {
	switch {
	case f.isMap:
		return derive.JSON
	case f.repeated:
		return n.List(f, func() sdk.Type { return f.itemType(n) })
	}
	return f.itemType(n)
}

func (f *field) itemType(n *derive.Nesting) sdk.Type {
	switch {
	case f.kind == protoreflect.Uint64Kind || f.kind == protoreflect.Fixed64Kind:
		return derive.Decimal(20, 0)
	case f.message == nil:
		return sdk.Type{Kind: plainTypes[f.kind]}
	}
	t := f.message.columnType(n)
	if t.Kind == sdk.TypeDecimal {
		params := f.params()
		if scale, ok := params["scale"]; ok {
			return derive.Decimal(params["precision"], scale)
		}
	}
	return t
}

// params are the numbers in the field's Confluent option. They are read from the
// wire form, which is the same whether or not the compiler knew the extension.
func (f *field) params() map[string]int {
	options, _ := proto.Marshal(f.desc.Options())
	params := map[string]int{}
	for _, entry := range members(members(cells{{b: options}}, metaNumber), paramsNumber) {
		key, text := members(cells{entry}, 1).last(1).b, members(cells{entry}, 2).last(2).b
		if n, err := strconv.Atoi(string(text)); err == nil {
			params[string(key)] = n
		}
	}
	return params
}

// members are the occurrences of a field in a message without a schema.
func members(message cells, number int32) (found cells) {
	all, _ := new(Decoder).split(&Message{}, message)
	for _, c := range all {
		if c.field == number {
			found = append(found, c)
		}
	}
	return found
}

func comment(desc protoreflect.Descriptor) string {
	at := desc.ParentFile().SourceLocations().ByDescriptor(desc)
	return strings.Join(strings.Fields(at.LeadingComments+" "+at.TrailingComments), " ")
}
