package encode

import (
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

// Descriptor returns the serialized DescriptorProto of PROTO rows, and nil for JSON.
// Names, numbers and order are all the table's, so the service may match by any.
func (l *Layout) Descriptor() ([]byte, error) {
	if l.encoding != Proto {
		return nil, nil
	}
	return proto.Marshal(describe("", "Row", l.fields))
}

// describe refers to structs by their full names, since the vendor's parser finds no others.
func describe(scope, name string, fields []field) *descriptorpb.DescriptorProto {
	m, fullName := &descriptorpb.DescriptorProto{Name: &name}, scope+"."+name
	for _, f := range slices.SortedFunc(slices.Values(fields), func(a, b field) int { return a.Position - b.Position }) {
		d := &descriptorpb.FieldDescriptorProto{Name: new(f.Name), Number: new(int32(f.number())), Label: f.label().Enum()}
		if f.Type.Kind == delta.Array {
			f = f.members[0]
		}
		if d.Type = protoType(f.Type.Kind).Enum(); f.Type.Kind == delta.Struct {
			nested := describe(fullName, fmt.Sprintf("%sStruct%d", name, f.number()), f.members)
			d.TypeName, m.NestedType = new(fullName+"."+nested.GetName()), append(m.NestedType, nested)
		}
		m.Field = append(m.Field, d)
	}
	return m
}

func (f *field) label() descriptorpb.FieldDescriptorProto_Label {
	switch {
	case f.Type.Kind == delta.Array:
		return descriptorpb.FieldDescriptorProto_LABEL_REPEATED
	case f.NotNull:
		return descriptorpb.FieldDescriptorProto_LABEL_REQUIRED
	}
	return descriptorpb.FieldDescriptorProto_LABEL_OPTIONAL
}

func protoType(k delta.Kind) descriptorpb.FieldDescriptorProto_Type {
	switch k {
	case delta.Boolean:
		return descriptorpb.FieldDescriptorProto_TYPE_BOOL
	case delta.Byte, delta.Short, delta.Int, delta.Date:
		return descriptorpb.FieldDescriptorProto_TYPE_INT32
	case delta.Long, delta.Timestamp, delta.TimestampNTZ:
		return descriptorpb.FieldDescriptorProto_TYPE_INT64
	case delta.Float:
		return descriptorpb.FieldDescriptorProto_TYPE_FLOAT
	case delta.Double:
		return descriptorpb.FieldDescriptorProto_TYPE_DOUBLE
	case delta.Binary:
		return descriptorpb.FieldDescriptorProto_TYPE_BYTES
	case delta.Struct:
		return descriptorpb.FieldDescriptorProto_TYPE_MESSAGE
	}
	return descriptorpb.FieldDescriptorProto_TYPE_STRING
}
