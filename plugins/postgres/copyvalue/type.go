package copyvalue

import (
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// Type is a column's type, with domains replaced by what they are based on.
type Type struct {
	OID uint32
	// Name is the type in SQL, without its modifier.
	Name string
	// Modifier is pg_attribute.atttypmod; -1 means none.
	Modifier int32
	// Category is pg_type.typcategory.
	Category string
	// Elem is set for an array. ElemOID is as declared, and so may be a domain.
	Elem    *Type
	ElemOID uint32
}

const (
	enumTypes = "E"
	// parsedTypes are network addresses, geometry, ranges, bits and most types of extensions.
	parsedTypes = "IGRVSU"
	// modifierBase is added to the modifiers of varchar, char and numeric.
	modifierBase = 4
)

// Parsed reports that values are encoded as text, which the statement has to cast.
func (t Type) Parsed() bool {
	switch t.OID {
	case pgtype.TextOID, pgtype.VarcharOID, pgtype.BPCharOID, pgtype.ByteaOID, pgtype.UUIDOID, pgtype.JSONOID, pgtype.JSONBOID:
		return false
	case pgtype.NameOID, pgtype.QCharOID: // these cut what is too long
		return false
	case pgtype.IntervalOID: // so does one with fields or a precision
		return t.Modifier < 0
	}
	return strings.ContainsAny(t.Category, parsedTypes)
}

// Canonical reports that equal values have equal encodings, collations aside.
func (t Type) Canonical() bool {
	switch t.OID {
	case pgtype.BPCharOID, pgtype.Float4OID, pgtype.Float8OID, pgtype.JSONBOID:
		return false
	}
	return t.Elem == nil && !t.Parsed()
}

// Declare is the type of a column that is created for t.
func Declare(t sdk.Type) string {
	switch {
	case t.Kind == sdk.TypeDecimal:
		return fmt.Sprintf("numeric(%d,%d)", t.Precision, t.Scale)
	case t.Kind == sdk.TypeTimestamp && t.Local:
		return "timestamp"
	}
	return declared[t.Kind]
}

var declared = map[sdk.TypeKind]string{
	sdk.TypeBool: "boolean", sdk.TypeInt32: "integer", sdk.TypeInt64: "bigint",
	sdk.TypeFloat32: "real", sdk.TypeFloat64: "double precision",
	sdk.TypeString: "text", sdk.TypeBytes: "bytea", sdk.TypeUUID: "uuid",
	sdk.TypeDate: "date", sdk.TypeTime: "time", sdk.TypeTimestamp: "timestamptz",
	sdk.TypeJSON: "jsonb", sdk.TypeList: "jsonb", sdk.TypeStruct: "jsonb",
}
