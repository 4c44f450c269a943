package protobuf

import (
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// extensions are those that a file and its imports declare, by the message that they extend.
type extensions map[protoreflect.FullName][]protoreflect.FieldDescriptor

// scope is a file or a message.
type scope interface {
	Messages() protoreflect.MessageDescriptors
	Extensions() protoreflect.ExtensionDescriptors
}

func (e extensions) collect(in scope) {
	for i := range in.Extensions().Len() {
		x := in.Extensions().Get(i)
		of := x.ContainingMessage().FullName()
		e[of] = append(e[of], x)
	}
	for i := range in.Messages().Len() {
		e.collect(in.Messages().Get(i))
	}
}

// of leaves out extensions whose name would be ambiguous. They stay unknown fields.
func (e extensions) of(m protoreflect.MessageDescriptor) (named []protoreflect.FieldDescriptor) {
	uses := map[string]int{}
	for _, x := range e[m.FullName()] {
		uses[fieldName(x)]++
	}
	for _, x := range e[m.FullName()] {
		if name := fieldName(x); uses[name] == 1 && m.Fields().ByName(protoreflect.Name(name)) == nil {
			named = append(named, x)
		}
	}
	return named
}

// fieldName puts the messages in which an extension is declared before its name.
func fieldName(f protoreflect.FieldDescriptor) string {
	if !f.IsExtension() {
		return string(f.Name())
	}
	return strings.ReplaceAll(strings.TrimPrefix(string(f.FullName()), string(f.ParentFile().Package())+"."), ".", "_")
}

// withImports lists a file and all that it imports, other than Protobuf's own files.
func withImports(file protoreflect.FileDescriptor) []protoreflect.FileDescriptor {
	files, seen := []protoreflect.FileDescriptor{file}, map[string]bool{}
	for at := 0; at < len(files); at++ {
		for i := range files[at].Imports().Len() {
			if f := files[at].Imports().Get(i).FileDescriptor; !seen[f.Path()] && f.Package() != "google.protobuf" {
				files, seen[f.Path()] = append(files, f), true
			}
		}
	}
	return files
}
