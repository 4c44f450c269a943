package protobuf

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

// maxBraces bounds the nesting of a file, because the compiler recurses.
const maxBraces = 100_000

// source takes the three forms in which registries hand a file out.
func source(name, text string) (protocompile.SearchResult, error) {
	if serialized, err := base64.StdEncoding.DecodeString(text); err == nil {
		file := &descriptorpb.FileDescriptorProto{}
		err := proto.Unmarshal(serialized, file)
		file.Name = &name
		giveJSONNames(file.GetMessageType())
		return protocompile.SearchResult{Proto: file}, err
	}
	if strings.Count(text, "{")+strings.Count(text, "<") > maxBraces {
		return protocompile.SearchResult{}, fmt.Errorf("%s has more than %d blocks", name, maxBraces)
	}
	if strings.Contains(text, "option map_entry") {
		return withMapEntries(name, text)
	}
	return protocompile.SearchResult{Source: strings.NewReader(text)}, nil
}

// giveJSONNames adds what generated code leaves out of its descriptors. To the
// compiler, two missing names are a conflict.
func giveJSONNames(messages []*descriptorpb.DescriptorProto) {
	for _, m := range messages {
		for _, f := range m.GetField() {
			f.JsonName = f.Name
		}
		giveJSONNames(m.GetNestedType())
	}
}

// withMapEntries reads a file that was printed from a descriptor, with a message
// for the entries of each map. Compilers reject that as source.
func withMapEntries(name, text string) (protocompile.SearchResult, error) {
	faults := reporter.NewHandler(nil)
	tree, err := parser.Parse(name, strings.NewReader(text), faults)
	if err != nil {
		return protocompile.SearchResult{}, err
	}
	parsed, err := parser.ResultFromAST(tree, false, faults)
	if err != nil {
		return protocompile.SearchResult{}, err
	}
	markMapEntries(parsed.FileDescriptorProto().GetMessageType())
	return protocompile.SearchResult{Proto: parsed.FileDescriptorProto()}, nil
}

func markMapEntries(messages []*descriptorpb.DescriptorProto) {
	marks := func(o *descriptorpb.UninterpretedOption) bool {
		return o.GetName()[0].GetNamePart() == "map_entry" && o.GetIdentifierValue() == "true"
	}
	for _, m := range messages {
		if slices.ContainsFunc(m.GetOptions().GetUninterpretedOption(), marks) {
			m.Options = &descriptorpb.MessageOptions{MapEntry: new(true)}
		}
		markMapEntries(m.GetNestedType())
	}
}
