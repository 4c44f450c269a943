package zerobustest

import (
	"strings"

	"google.golang.org/protobuf/types/descriptorpb"
)

// normalize makes valid proto2 of the descriptors that the vendor's clients send. They
// come without their file, so a type's name may begin with any package.
func normalize(m *descriptorpb.DescriptorProto) {
	for _, f := range m.Field {
		if f.Proto3Optional = nil; f.TypeName != nil {
			f.TypeName = new(f.GetTypeName()[strings.LastIndex(f.GetTypeName(), ".")+1:])
			renameEntry(f, m.NestedType)
		}
	}
	for _, nested := range m.NestedType {
		normalize(nested)
	}
}

// renameEntry calls a map's entry after its field, which protodesc insists on.
func renameEntry(f *descriptorpb.FieldDescriptorProto, types []*descriptorpb.DescriptorProto) {
	for _, t := range types {
		if t.GetOptions().GetMapEntry() && t.GetName() == f.GetTypeName() {
			t.Name = new(entryName(f.GetName()))
			f.TypeName = t.Name
			return
		}
	}
}

func entryName(field string) string {
	words := strings.FieldsFunc(field, func(r rune) bool { return r == '_' })
	for i, word := range words {
		words[i] = strings.ToUpper(word[:1]) + word[1:]
	}
	return strings.Join(words, "") + "Entry"
}
