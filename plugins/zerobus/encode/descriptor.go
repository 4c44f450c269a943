package encode

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/twg-io/twg/plugins/zerobus/delta"
)

// Descriptor returns the serialized DescriptorProto of PROTO rows, and nil for JSON.
// Names and numbers are both the table's, so the service may match by either.
func (l *Layout) Descriptor() ([]byte, error) {
	if l.encoding != Proto {
		return nil, nil
	}
	return proto.Marshal(describe("Row", l.fields))
}

func describe(name string, fields []field) *descriptorpb.DescriptorProto {
	m := &descriptorpb.DescriptorProto{Name: &name}
	for _, f := range fields {
		d := &descriptorpb.FieldDescriptorProto{Name: new(f.Name), Number: new(int32(f.number())), Label: f.label().Enum()}
		if f.Type.Kind == delta.Array {
			f = f.members[0]
		}
		if d.Type = protoType(f.Type.Kind).Enum(); f.Type.Kind == delta.Struct {
			d.TypeName = new(fmt.Sprintf("%sStruct%d", name, f.number()))
			m.NestedType = append(m.NestedType, describe(*d.TypeName, f.members))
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
