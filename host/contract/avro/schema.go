// Package avro reads Avro's binary encoding into values.
//
// It parses schemas itself because registries hold many that a strict library
// rejects, with a default of the wrong type or a name that two references define,
// while their records are fine.
package avro

import (
	"fmt"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/contract/value"
	"github.com/twg-io/twg/sdk"
)

type kind uint8

const (
	kindNull kind = iota
	kindBoolean
	kindInt
	kindLong
	kindFloat
	kindDouble
	kindBytes
	kindString
	kindFixed
	kindEnum
	kindRecord
	kindArray
	kindMap
	kindUnion
)

// Schema is a type. A recursive one points to itself. It does not change once it is parsed.
type Schema struct {
	kind     kind
	name     string
	aliases  []string
	doc      string
	size     int
	symbols  []string
	fields   []field
	items    *Schema
	branches []*Schema
	// severalRecords are among its branches.
	severalRecords bool
	// tagged is a record that the reader has in a union of several, and retyped a
	// string that was written as bytes, or the reverse.
	tagged, retyped bool

	// logical has no kind if the type means no more than its encoding.
	logical sdk.Type
	// connect is Kafka Connect's name for a type that has no logical one.
	connect          string
	precision, scale int
}

type field struct {
	name, doc  string
	aliases    []string
	schema     *Schema
	hasDefault bool
	defaultsTo any
	// filler is the encoded default of a field that the writer lacks, else nil.
	filler  []byte
	assumed value.Assumption
}

// Select returns the record of a name: s itself, or one of its branches.
// Without a name it is s.
func (s *Schema) Select(name string) (*Schema, error) {
	if name == "" {
		return s, nil
	}
	for _, b := range s.choices() {
		if b.name == name {
			return b, nil
		}
	}
	return nil, fmt.Errorf("the schema describes %q, not %q", s.Records(), name)
}

// Records names the kinds of record that s describes.
func (s *Schema) Records() (names []string) {
	for _, b := range s.choices() {
		if b.kind == kindRecord {
			names = append(names, b.name)
		}
	}
	return names
}

// choices are the types that a value of s can have.
func (s *Schema) choices() []*Schema {
	if s.kind == kindUnion {
		return s.branches
	}
	return []*Schema{s}
}

// renames reports that one of two types has the other's name as an alias.
func (s *Schema) renames(other *Schema) bool {
	return slices.Contains(s.aliases, other.name) || slices.Contains(other.aliases, s.name)
}

func fullName(namespace, name string) string {
	if namespace == "" || strings.Contains(name, ".") {
		return strings.TrimPrefix(name, ".")
	}
	return namespace + "." + name
}

func namespaceOf(name string) string { return name[:max(0, strings.LastIndexByte(name, '.'))] }
func shortName(name string) string   { return name[strings.LastIndexByte(name, '.')+1:] }
