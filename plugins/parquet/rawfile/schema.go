// Package rawfile encodes raw records as Parquet files of the fixed raw
// columns.
package rawfile

import "github.com/parquet-go/parquet-go"

var schema = parquet.SchemaOf(new(Row))

// Row is the raw schema, frozen (docs/internals/storage.md). Files are written column
// by column; the struct says what the columns are, and reads them back.
//
// The types are plain on purpose: timestamp_ms may be any int64, which a
// TIMESTAMP annotation would turn into an error of the reader, a header's
// name may be any bytes, and Spark refuses a file with a UUID annotation.
type Row struct {
	ID          [16]byte `parquet:"_twg_record_id,plain"`
	Cluster     string   `parquet:"cluster,dict"`
	Topic       string   `parquet:"topic,dict"`
	Incarnation string   `parquet:"incarnation,dict"`
	Partition   int32    `parquet:"partition,plain"`
	Position    int64    `parquet:"position,plain"`
	TimestampMS int64    `parquet:"timestamp_ms,plain"`
	Key         []byte   `parquet:"key,optional,plain"`
	Value       []byte   `parquet:"value,optional,plain"`
	Headers     []Header `parquet:"headers,list"`
}

// Header is an element of the headers column.
type Header struct {
	Name  []byte `parquet:"name,plain"`
	Value []byte `parquet:"value,optional,plain"`
}

// Columns by their index.
const (
	colID = iota
	colCluster
	colTopic
	colIncarnation
	colPartition
	colPosition
	colTimestamp
	colKey
	colValue
	colHeaderName
	colHeaderValue
	numColumns
)
