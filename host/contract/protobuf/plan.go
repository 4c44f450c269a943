package protobuf

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// Message is what decoding needs to know about a type of message.
type Message struct {
	Name     string
	desc     protoreflect.MessageDescriptor
	fields   []field
	byNumber map[protowire.Number]int32
	byName   map[string]int
	oneofs   int
	// known is set for a message that stands for a simpler value.
	known *wellKnown
}

type field struct {
	desc    protoreflect.FieldDescriptor
	name    string
	kind    protoreflect.Kind
	message *Message
	// assumed: only the reader has it.
	assumed bool
	// oneof counts from 1.
	oneof                     int
	repeated, isMap, required bool
	// nullable says that the field has no value when it is absent; else it has preset.
	nullable bool
	preset   cell
	// retyped is a string that was written as bytes, or the reverse.
	retyped bool
}

type planner struct {
	file       *File
	extensions extensions
}

func plan(desc protoreflect.FileDescriptor) *File {
	p := planner{&File{desc: desc, messages: map[protoreflect.FullName]*Message{}}, extensions{}}
	files := withImports(desc)
	for _, f := range files {
		p.extensions.collect(f)
	}
	for _, f := range files {
		p.all(f.Messages())
	}
	return p.file
}

func (p planner) all(messages protoreflect.MessageDescriptors) {
	for i := range messages.Len() {
		p.message(messages.Get(i))
		p.all(messages.Get(i).Messages())
	}
}

func (p planner) message(desc protoreflect.MessageDescriptor) *Message {
	name := desc.FullName()
	if m := p.file.messages[name]; m != nil {
		return m
	}
	m := &Message{Name: string(name), desc: desc, byNumber: map[protowire.Number]int32{}, byName: map[string]int{}, known: recognize(desc)}
	p.file.messages[name] = m
	for i := range desc.Fields().Len() {
		m.add(p.field(desc.Fields().Get(i)))
	}
	for _, x := range p.extensions.of(desc) {
		m.add(p.field(x))
	}
	return m
}

func (m *Message) add(f field) {
	m.byNumber[f.desc.Number()], m.byName[f.name] = int32(len(m.fields)), len(m.fields)
	m.fields, m.oneofs = append(m.fields, f), max(m.oneofs, f.oneof)
}

func (p planner) field(desc protoreflect.FieldDescriptor) field {
	f := field{
		desc: desc, name: fieldName(desc), kind: desc.Kind(), isMap: isMap(desc),
		repeated: desc.Cardinality() == protoreflect.Repeated, required: desc.Cardinality() == protoreflect.Required,
	}
	if oneof := desc.ContainingOneof(); oneof != nil && !oneof.IsSynthetic() {
		f.oneof = oneof.Index() + 1
	}
	f.nullable = f.oneof > 0 || desc.HasPresence() && !desc.HasDefault() && !f.required
	if desc.Message() != nil {
		f.message = p.message(desc.Message())
	} else if !f.repeated {
		f.preset = defaultCell(desc)
	}
	return f
}

// isMap checks the entry too, because a registered descriptor can claim anything.
func isMap(desc protoreflect.FieldDescriptor) bool {
	if !desc.IsMap() {
		return false
	}
	entry := desc.Message().Fields()
	return entry.Len() == 2 && entry.Get(0).Number() == 1 && entry.Get(0).Message() == nil
}
