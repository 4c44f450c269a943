// Package delta describes the columns of a Delta table.
package delta

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Kind is a type's name in SQL, without its parameters.
type Kind string

const (
	Boolean      Kind = "BOOLEAN"
	Byte         Kind = "TINYINT"
	Short        Kind = "SMALLINT"
	Int          Kind = "INT"
	Long         Kind = "BIGINT"
	Float        Kind = "FLOAT"
	Double       Kind = "DOUBLE"
	Decimal      Kind = "DECIMAL"
	String       Kind = "STRING"
	Variant      Kind = "VARIANT"
	Binary       Kind = "BINARY"
	Date         Kind = "DATE"
	Timestamp    Kind = "TIMESTAMP"
	TimestampNTZ Kind = "TIMESTAMP_NTZ"
	Array        Kind = "ARRAY"
	Map          Kind = "MAP"
	Struct       Kind = "STRUCT"
)

// Bits is the width of a kind that travels as an integer, and 0 for the others.
func (k Kind) Bits() int {
	switch k {
	case Byte:
		return 8
	case Short:
		return 16
	case Int, Date:
		return 32
	case Long, Timestamp, TimestampNTZ:
		return 64
	}
	return 0
}

// Type is the type of a column.
type Type struct {
	Kind             Kind
	Precision, Scale int
	Key              *Type // of a map
	Elem             *Type // of an array, or a map's values
	Fields           []Column
}

// Column is a column of a table or a field of a struct.
type Column struct {
	Name     string
	Position int // from 0
	Type     Type
	NotNull  bool
}

// Table has a name of the form catalog.schema.table.
type Table struct {
	Name    string
	Columns []Column
}

var aliases = map[Kind]Kind{"BYTE": Byte, "SHORT": Short, "INTEGER": Int, "LONG": Long, "VARCHAR": String, "CHAR": String}

// Scalar reads a type without members, such as "long" or "decimal(9,2)". An unknown
// name becomes a kind of its own, which nothing can be written to.
func Scalar(text string) Type {
	name, parameters, _ := strings.Cut(strings.ToUpper(text), "(")
	t := Type{Kind: cmp.Or(aliases[Kind(name)], Kind(name))}
	if t.Kind == Decimal {
		t.Precision = 10
		_, _ = fmt.Sscanf(parameters, "%d,%d", &t.Precision, &t.Scale) // both are optional
	}
	return t
}

// Find returns the index of a column, or -1. Delta ignores the case of names.
func Find(columns []Column, name string) int {
	return slices.IndexFunc(columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
}

func (t Type) String() string {
	switch t.Kind {
	case Decimal:
		return fmt.Sprintf("DECIMAL(%d,%d)", t.Precision, t.Scale)
	case Array:
		return fmt.Sprintf("ARRAY<%s>", t.Elem)
	case Map:
		return fmt.Sprintf("MAP<%s, %s>", t.Key, t.Elem)
	case Struct:
		return "STRUCT<" + spell(t.Fields) + ">"
	}
	return string(t.Kind)
}

// SQL is the statement that creates t.
func (t Table) SQL() string { return fmt.Sprintf("CREATE TABLE %s (%s);", t.Name, spell(t.Columns)) }

func spell(columns []Column) string {
	parts := make([]string, len(columns))
	for i, c := range columns {
		if parts[i] = c.Name + " " + c.Type.String(); c.NotNull {
			parts[i] += " NOT NULL"
		}
	}
	return strings.Join(parts, ", ")
}
