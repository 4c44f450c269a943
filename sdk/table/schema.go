// Package table is the typed view of a batch. It is apart from sdk so that a raw
// sink does not link Arrow.
package table

import (
	"github.com/apache/arrow-go/v18/arrow"

	"github.com/twg-io/twg/sdk"
)

// trailing are the columns that follow those of the contract; Rows explains them.
// _twg_unchanged has a bit for each column, in whole bytes, and then UnchangedFields.
// Zero bytes at its end may be left out.
var trailing = []arrow.Field{
	{Name: "_twg_row", Type: arrow.PrimitiveTypes.Int32},
	{Name: "_twg_delete", Type: arrow.FixedWidthTypes.Boolean},
	{Name: "_twg_unchanged", Type: arrow.BinaryTypes.Binary},
}

// Schema has the columns of c, then _twg_row, _twg_delete and _twg_unchanged. All of
// c's are nullable here, because a row that deletes has only its key.
func Schema(c sdk.Contract) *arrow.Schema {
	return arrow.NewSchema(append(fields(c.Columns), trailing...), nil)
}

func fields(columns []sdk.Column) []arrow.Field {
	out := make([]arrow.Field, len(columns))
	for i, c := range columns {
		out[i] = arrow.Field{Name: c.Name, Type: ArrowType(c.Type), Nullable: true}
	}
	return out
}

// ArrowType is how values of t travel. It is nil for an unknown kind.
func ArrowType(t sdk.Type) arrow.DataType {
	switch t.Kind {
	case sdk.TypeDecimal:
		return &arrow.Decimal128Type{Precision: int32(t.Precision), Scale: int32(t.Scale)}
	case sdk.TypeTimestamp:
		return timestampType(t)
	case sdk.TypeList:
		return arrow.ListOf(ArrowType(*t.Elem))
	case sdk.TypeStruct:
		return arrow.StructOf(fields(t.Fields)...)
	}
	return plainTypes[t.Kind]
}

func timestampType(t sdk.Type) arrow.DataType {
	if t.Local {
		return &arrow.TimestampType{Unit: units[t.Unit]}
	}
	return &arrow.TimestampType{Unit: units[t.Unit], TimeZone: "UTC"}
}

var units = map[sdk.TimeUnit]arrow.TimeUnit{
	sdk.Seconds:      arrow.Second,
	sdk.Milliseconds: arrow.Millisecond,
	sdk.Microseconds: arrow.Microsecond,
	sdk.Nanoseconds:  arrow.Nanosecond,
}

var plainTypes = map[sdk.TypeKind]arrow.DataType{
	sdk.TypeBool:    arrow.FixedWidthTypes.Boolean,
	sdk.TypeInt32:   arrow.PrimitiveTypes.Int32,
	sdk.TypeInt64:   arrow.PrimitiveTypes.Int64,
	sdk.TypeFloat32: arrow.PrimitiveTypes.Float32,
	sdk.TypeFloat64: arrow.PrimitiveTypes.Float64,
	sdk.TypeString:  arrow.BinaryTypes.String,
	sdk.TypeBytes:   arrow.BinaryTypes.Binary,
	sdk.TypeDate:    arrow.FixedWidthTypes.Date32,
	sdk.TypeTime:    arrow.FixedWidthTypes.Time64us,
	sdk.TypeUUID:    &arrow.FixedSizeBinaryType{ByteWidth: 16},
	sdk.TypeJSON:    arrow.BinaryTypes.String,
}
