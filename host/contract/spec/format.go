package spec

import "slices"

// Format is how a record's value is encoded.
type Format string

const (
	JSON     Format = "json"
	CSV      Format = "csv"
	Avro     Format = "avro"
	Protobuf Format = "protobuf"
)

// The formats of a single value, as Kafka's own serializers write it.
const (
	String  Format = "string"
	Bytes   Format = "bytes"
	Int32   Format = "int32"
	Int64   Format = "int64"
	Float64 Format = "float64"
)

// Primitives are the formats of a single value, and Formats are all.
var (
	Primitives = []Format{String, Bytes, Int32, Int64, Float64}
	Formats    = append([]Format{JSON, CSV, Avro, Protobuf}, Primitives...)
)

// Primitive reports whether f is one of Primitives.
func (f Format) Primitive() bool { return slices.Contains(Primitives, f) }
