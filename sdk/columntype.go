package sdk

import (
	"fmt"
	"strings"
)

// TypeKind is a column's type without its parameters.
type TypeKind string

const (
	TypeBool      TypeKind = "bool"
	TypeInt32     TypeKind = "int32"
	TypeInt64     TypeKind = "int64"
	TypeFloat32   TypeKind = "float32"
	TypeFloat64   TypeKind = "float64"
	TypeDecimal   TypeKind = "decimal"
	TypeString    TypeKind = "string"
	TypeBytes     TypeKind = "bytes"
	TypeDate      TypeKind = "date"
	TypeTime      TypeKind = "time"
	TypeTimestamp TypeKind = "timestamp"
	TypeUUID      TypeKind = "uuid"
	TypeJSON      TypeKind = "json"
	TypeList      TypeKind = "list"
	TypeStruct    TypeKind = "struct"
)

// TimeUnit is the resolution of a timestamp.
type TimeUnit string

const (
	Seconds      TimeUnit = "s"
	Milliseconds TimeUnit = "ms"
	Microseconds TimeUnit = "us"
	Nanoseconds  TimeUnit = "ns"
)

// Type is the type of a column.
type Type struct {
	Kind TypeKind `json:"kind"`
	// Precision (1 to 38) and Scale are those of a decimal.
	Precision int `json:"precision,omitempty"`
	Scale     int `json:"scale,omitempty"`
	// Unit is a timestamp's resolution. A Local one is what a clock showed, in
	// no particular zone; any other is an instant.
	Unit  TimeUnit `json:"unit,omitempty"`
	Local bool     `json:"local,omitempty"`
	// Elem is the type of a list's elements, which may be null.
	Elem   *Type    `json:"elem,omitempty"`
	Fields []Column `json:"fields,omitempty"`
}

// String spells t as a contract does.
func (t Type) String() string {
	switch {
	case t.Kind == TypeDecimal:
		return fmt.Sprintf("decimal(%d,%d)", t.Precision, t.Scale)
	case t.Kind == TypeTimestamp && t.Local:
		return fmt.Sprintf("timestamp(%s,local)", t.Unit)
	case t.Kind == TypeTimestamp && t.Unit != Microseconds:
		return fmt.Sprintf("timestamp(%s)", t.Unit)
	case t.Kind == TypeList:
		return fmt.Sprintf("list(%s)", t.Elem)
	case t.Kind == TypeStruct:
		return "struct(" + spellFields(t.Fields) + ")"
	}
	return string(t.Kind)
}

func spellFields(fields []Column) string {
	parts := make([]string, len(fields))
	for i, f := range fields {
		parts[i] = f.Name + " " + f.Type.String()
	}
	return strings.Join(parts, ", ")
}
