package protobuf

import (
	"fmt"
	"maps"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// MeansSameAs compares names, numbers, types and defaults. It leaves out what a registry
// may change when it prints a schema: comments, other options and the order of fields.
func (f *File) MeansSameAs(other *File) bool { return maps.Equal(f.outline(), other.outline()) }

// outline is a set of statements about the messages that records can hold.
type outline map[string]bool

func (f *File) outline() outline {
	o := outline{}
	o.addIndexed(f, f.desc.Messages())
	return o
}

// add reports whether the statement is new.
func (o outline) add(words ...any) bool {
	had := len(o)
	o[fmt.Sprintln(words...)] = true
	return len(o) > had
}

func (o outline) addIndexed(f *File, messages protoreflect.MessageDescriptors) {
	for i, index := 0, 0; i < messages.Len(); i++ {
		if m := messages.Get(i); !m.IsMapEntry() {
			o.add(m.FullName(), index)
			o.addMessage(f.messages[m.FullName()])
			o.addIndexed(f, m.Messages())
			index++
		}
	}
}

func (o outline) addMessage(m *Message) {
	if !o.add(m.Name) {
		return
	}
	for _, f := range m.fields {
		o.add(m.Name, f.desc.Number(), f.name, f.kind, f.repeated, f.nullable, f.preset, o.addTypeOf(f))
	}
}

// addTypeOf returns the name of a field's message or enum.
func (o outline) addTypeOf(f field) string {
	if f.message != nil {
		o.addMessage(f.message)
		return f.message.Name
	}
	e := f.desc.Enum()
	if e == nil {
		return ""
	}
	for i := range e.Values().Len() {
		o.add(e.FullName(), e.Values().Get(i).Number(), e.Values().Get(i).Name())
	}
	return string(e.FullName())
}
