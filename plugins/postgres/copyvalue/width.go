package copyvalue

import (
	"fmt"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/twg-io/twg/sdk"
)

// Narrower reports whether t is a numeric type that lacks some numbers of from, as
// after a contract was widened.
func (t Type) Narrower(from sdk.Type) bool {
	switch t.OID {
	case pgtype.Int2OID:
		return true
	case pgtype.Int4OID:
		return from.Kind != sdk.TypeInt32 && !t.holdsDecimal(from)
	case pgtype.Int8OID:
		return from.Kind != sdk.TypeInt32 && from.Kind != sdk.TypeInt64 && !t.holdsDecimal(from)
	case pgtype.Float4OID:
		return from.Kind == sdk.TypeFloat64
	case pgtype.NumericOID:
		return t.Modifier >= modifierBase && from.Kind == sdk.TypeDecimal && !t.holdsDecimal(from)
	}
	return false
}

// Widened is a type for a narrower column that rounds none of the values it has.
func (t Type) Widened(from sdk.Type) string {
	switch {
	case t.OID == pgtype.NumericOID:
		whole, scale := t.digits()
		whole, scale = max(whole, from.Precision-from.Scale), max(scale, from.Scale)
		return fmt.Sprintf("numeric(%d,%d)", whole+scale, scale)
	case from.Kind == sdk.TypeFloat32, from.Kind == sdk.TypeFloat64 && t.OID == pgtype.Int8OID:
		return "numeric"
	}
	return Declare(from)
}

func (t Type) holdsDecimal(from sdk.Type) bool {
	whole, scale := t.digits()
	return from.Kind == sdk.TypeDecimal && from.Precision-from.Scale <= whole && from.Scale <= scale
}

// digits are those that always fit before and after the point.
func (t Type) digits() (whole, scale int) {
	switch t.OID {
	case pgtype.Int4OID:
		return 9, 0
	case pgtype.Int8OID:
		return 18, 0
	}
	return int((t.Modifier-modifierBase)>>16) - t.scale(), t.scale()
}
