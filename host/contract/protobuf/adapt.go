package protobuf

import (
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxPairs bounds the work for two schemas, which can grow with the product of their sizes.
const maxPairs = 100_000

// As returns a file that decodes what f wrote the way reader describes it: with the
// reader's names for renamed fields, and its defaults for missing ones.
func (f *File) As(reader *File) *File {
	a := adapter{reader, map[[2]*Message]*Message{}}
	out := &File{desc: f.desc, messages: map[protoreflect.FullName]*Message{}}
	for name, m := range f.messages {
		out.messages[name] = a.message(m, nil)
	}
	return out
}

type adapter struct {
	reader *File
	// done has the result for each writer and reader, which ends a recursion.
	done map[[2]*Message]*Message
}

// message reads m as the reader's type in its place, or else as that of its name.
func (a adapter) message(m, inPlace *Message) *Message {
	if m == nil || m.known != nil && !(m.wraps() && inPlace.wraps()) {
		return m
	}
	if len(a.done) > maxPairs {
		inPlace = nil
	}
	pair := [2]*Message{m, cmp.Or(inPlace, a.reader.messages[m.desc.FullName()])}
	if a.done[pair] == nil {
		a.done[pair] = new(*m)
		a.adapt(a.done[pair], pair[1])
	}
	return a.done[pair]
}

func (a adapter) adapt(m, reader *Message) {
	m.fields = slices.Clone(m.fields)
	if m.desc.ExtensionRanges().Len() > 0 {
		m.byNumber, m.byName = maps.Clone(m.byNumber), maps.Clone(m.byName)
	}
	inPlace := make([]*Message, len(m.fields))
	if reader != nil && (reader.known == nil || m.wraps()) {
		for _, wanted := range reader.fields {
			if i := m.counterpart(wanted, reader); i >= 0 {
				inPlace[i] = wanted.message
				m.fields[i].readAs(wanted)
			} else if m.mayCarry(wanted) {
				m.add(wanted)
			} else if !wanted.required {
				wanted.assumed = true
				m.fields = append(m.fields, wanted)
			}
		}
	}
	for i := range inPlace {
		m.fields[i].message = a.message(m.fields[i].message, inPlace[i])
	}
}

// mayCarry reports that a writer may have set an extension which its schema does not import.
func (m *Message) mayCarry(wanted field) bool {
	_, taken := m.byNumber[wanted.desc.Number()]
	return wanted.desc.IsExtension() && !taken && m.desc.ExtensionRanges().Has(wanted.desc.Number())
}

// wraps reports that m stands for its only field.
func (m *Message) wraps() bool { return m != nil && m.known != nil && m.known.column.Kind == "" }

func (f *field) readAs(wanted field) {
	if f.name = wanted.name; isText(f.kind) && isText(wanted.kind) {
		f.kind, f.retyped = wanted.kind, f.kind != wanted.kind
	}
}

func isText(k protoreflect.Kind) bool {
	return k == protoreflect.StringKind || k == protoreflect.BytesKind
}

// counterpart is the index of a wanted field, or -1. It goes by name before number,
// because Kafka Connect numbers a table's columns anew when one is dropped.
func (m *Message) counterpart(wanted field, reader *Message) int {
	if i, ok := m.byName[wanted.name]; ok {
		return i
	}
	if i, ok := m.byNumber[wanted.desc.Number()]; ok && m.fields[i].renamedTo(wanted, reader) {
		return int(i)
	}
	return -1
}

func (f *field) renamedTo(wanted field, reader *Message) bool {
	_, kept := reader.byName[fieldName(f.desc)]
	return !kept && wireTypes[f.kind] == wireTypes[wanted.kind]
}
