// Package tablefile encodes the rows of a contract as Parquet files that DuckDB,
// pyarrow, Polars and Spark read alike.
package tablefile

import (
	"reflect"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/sdk"
)

// origin are the columns that follow a table's own and say where a row came from.
var origin = []parquet.Field{
	field{parquet.Leaf(parquet.FixedLenByteArrayType(16)), "_twg_record_id"},
	field{parquet.Encoded(parquet.String(), &parquet.RLEDictionary), "_twg_cluster"},
	field{parquet.Encoded(parquet.String(), &parquet.RLEDictionary), "_twg_topic"},
	field{parquet.Encoded(parquet.String(), &parquet.RLEDictionary), "_twg_incarnation"},
	field{parquet.Int(32), "_twg_partition"},
	field{parquet.Int(64), "_twg_position"},
	field{parquet.Int(64), "_twg_timestamp_ms"},
}

func schemaOf(columns []sdk.Column) *parquet.Schema {
	return parquet.NewSchema("twg", group{fields: append(fieldsOf(columns), origin...)})
}

// Leaves counts the columns of a file, in which each field of a struct is one.
func Leaves(columns []sdk.Column) int { return len(schemaOf(columns).Columns()) }

// fieldsOf makes every column optional: a later contract may leave it out.
func fieldsOf(columns []sdk.Column) (out []parquet.Field) {
	for _, c := range columns {
		out = append(out, field{parquet.Optional(nodeOf(c.Type)), c.Name})
	}
	return out
}

func nodeOf(t sdk.Type) parquet.Node {
	switch t.Kind {
	case sdk.TypeDecimal:
		return parquet.Decimal(t.Scale, t.Precision, decimalStorage(t))
	case sdk.TypeTimestamp:
		return parquet.TimestampAdjusted(units[t.Unit], !t.Local)
	case sdk.TypeList:
		return parquet.List(parquet.Optional(nodeOf(*t.Elem)))
	case sdk.TypeStruct:
		return group{fields: fieldsOf(t.Fields)}
	}
	return plainNodes[t.Kind]
}

func decimalStorage(t sdk.Type) parquet.Type {
	switch {
	case t.Precision <= 9:
		return parquet.Int32Type
	case t.Precision <= 18:
		return parquet.Int64Type
	}
	return parquet.FixedLenByteArrayType(16)
}

var units = map[sdk.TimeUnit]parquet.TimeUnit{
	sdk.Seconds:      parquet.Millisecond, // Parquet has no seconds
	sdk.Milliseconds: parquet.Millisecond,
	sdk.Microseconds: parquet.Microsecond,
	sdk.Nanoseconds:  parquet.Nanosecond,
}

var plainNodes = map[sdk.TypeKind]parquet.Node{
	sdk.TypeBool:    parquet.Leaf(parquet.BooleanType),
	sdk.TypeInt32:   parquet.Int(32),
	sdk.TypeInt64:   parquet.Int(64),
	sdk.TypeFloat32: parquet.Leaf(parquet.FloatType),
	sdk.TypeFloat64: parquet.Leaf(parquet.DoubleType),
	sdk.TypeString:  parquet.String(),
	sdk.TypeBytes:   parquet.Leaf(parquet.ByteArrayType),
	sdk.TypeDate:    parquet.Date(),
	// Readers disagree on Parquet's own types for these, or refuse the whole file.
	sdk.TypeTime: parquet.String(),
	sdk.TypeUUID: parquet.String(),
	sdk.TypeJSON: parquet.String(),
}

// group keeps its fields in order, where parquet.Group sorts them.
type group struct {
	parquet.Group
	fields []parquet.Field
}

func (g group) Fields() []parquet.Field { return g.fields }

type field struct {
	parquet.Node
	name string
}

func (f field) Name() string { return f.name }

// Value is for rows that are Go maps.
func (f field) Value(row reflect.Value) reflect.Value { return row.MapIndex(reflect.ValueOf(f.name)) }
