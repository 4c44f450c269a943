// Package protobuf reads Protocol Buffers into values.
//
// It walks the wire itself: a dynamic message costs a hundred times the two bytes
// that can ask for it, and takes a field of the wrong type for an absent one.
package protobuf

import (
	"context"
	"errors"
	"fmt"

	"github.com/bufbuild/protocompile"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// File is a compiled .proto file. It does not change.
type File struct {
	desc protoreflect.FileDescriptor
	// messages has those of the file and its imports.
	messages map[protoreflect.FullName]*Message
}

// Compile compiles the file of a name. Read is asked for it and for its imports,
// of which the well-known ones may be missing.
func Compile(ctx context.Context, name string, read func(name string) (string, error)) (*File, error) {
	resolve := func(name string) (protocompile.SearchResult, error) {
		text, err := read(name)
		if err != nil {
			if text = builtIn[name]; text == "" {
				return protocompile.SearchResult{}, err
			}
		}
		return source(name, text)
	}
	compiler := protocompile.Compiler{
		Resolver:       protocompile.WithStandardImports(protocompile.ResolverFunc(resolve)),
		SourceInfoMode: protocompile.SourceInfoStandard,
		MaxParallelism: 1,
	}
	files, err := compiler.Compile(ctx, name)
	if err != nil {
		return nil, err
	}
	return planUnchecked(files[0])
}

// planUnchecked survives a flawed descriptor. The compiler validates only source
// text in full, and its result panics when it is asked about such a flaw.
func planUnchecked(desc protoreflect.FileDescriptor) (_ *File, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("%s is no valid descriptor: %v", desc.Path(), cause)
		}
	}()
	return plan(desc), nil
}

// Select returns the message of a full name, or the first one without a name.
func (f *File) Select(name string) (*Message, error) {
	if name == "" && f.desc.Messages().Len() == 0 {
		return nil, errors.New("the schema has no message")
	}
	if name == "" {
		name = string(f.desc.Messages().Get(0).FullName())
	}
	if m := f.messages[protoreflect.FullName(name)]; m != nil {
		return m, nil
	}
	return nil, fmt.Errorf("the schema describes %q, not %q", f.Messages(), name)
}

// Messages names the messages at the top of the file.
func (f *File) Messages() (names []string) {
	for i := range f.desc.Messages().Len() {
		names = append(names, string(f.desc.Messages().Get(i).FullName()))
	}
	return names
}
