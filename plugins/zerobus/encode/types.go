package encode

import (
	"slices"

	"github.com/twg-io/twg/plugins/zerobus/delta"
	"github.com/twg-io/twg/sdk"
)

// homes lists the column types that take each type of a contract, the usual one first.
var homes = map[sdk.TypeKind][]delta.Kind{
	sdk.TypeBool:      {delta.Boolean},
	sdk.TypeInt32:     {delta.Int, delta.Long, delta.Short, delta.Byte},
	sdk.TypeInt64:     {delta.Long, delta.Int, delta.Short, delta.Byte},
	sdk.TypeFloat32:   {delta.Float, delta.Double},
	sdk.TypeFloat64:   {delta.Double},
	sdk.TypeDecimal:   {delta.Decimal, delta.String},
	sdk.TypeString:    {delta.String, delta.Binary},
	sdk.TypeBytes:     {delta.Binary, delta.String},
	sdk.TypeDate:      {delta.Date},
	sdk.TypeTime:      {delta.String},
	sdk.TypeTimestamp: {delta.Timestamp},
	sdk.TypeUUID:      {delta.String},
	sdk.TypeJSON:      {delta.String, delta.Variant},
	sdk.TypeList:      {delta.Array, delta.String, delta.Variant},
	sdk.TypeStruct:    {delta.Struct, delta.String, delta.Variant},
	typeHeaders:       {delta.Array},
	typeHeader:        {delta.Struct},
}

func fits(from sdk.Type, to delta.Type) bool {
	if from.Local {
		return to.Kind == delta.TimestampNTZ
	}
	losesDigits := to.Kind == delta.Decimal && (to.Scale < from.Scale || to.Precision-to.Scale < from.Precision-from.Scale)
	return slices.Contains(homes[from.Kind], to.Kind) && !losesDigits
}

// natural is the column type to suggest for t.
func natural(t sdk.Type) delta.Type {
	out := delta.Type{Precision: t.Precision, Scale: t.Scale, Fields: naturalColumns(t.Fields)}
	if t.Local {
		out.Kind = delta.TimestampNTZ
	} else if kinds := homes[t.Kind]; kinds != nil {
		out.Kind = kinds[0]
	}
	if t.Elem != nil {
		out.Elem = new(natural(*t.Elem))
	}
	return out
}

func naturalColumns(columns []sdk.Column) (out []delta.Column) {
	for i, c := range columns {
		out = append(out, delta.Column{Name: c.Name, Position: i, Type: natural(c.Type)})
	}
	return out
}

// Table suggests a table for s. Only its top level has NOT NULL, which Delta does not
// allow inside arrays.
func (s Shape) Table(name string) delta.Table {
	columns := naturalColumns(s.Columns)
	for i, c := range s.Columns {
		columns[i].NotNull = !c.Nullable && c.Type.Elem == nil
	}
	return delta.Table{Name: name, Columns: columns}
}
