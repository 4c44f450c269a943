// Package zerobuspb is the Go code generated from zerobus.proto.
package zerobuspb

//go:generate go run ../../../internal/protogen . zerobus.proto .

// TableHeader is the metadata key that names a call's table.
const TableHeader = "x-databricks-zerobus-table-name"

// MaxMessageBytes is the largest request that the service takes.
const MaxMessageBytes = 10 << 20
