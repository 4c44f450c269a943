package sdk

import (
	"context"
	"time"
)

// TableReader is a typed Sink with the capability ReadsTables. twg reads a quarantine
// or an audit trail through it.
type TableReader interface {
	// ReadTable calls f for each row of a contract, in any order. It needs no session.
	// The slice is valid until f returns. Null is "", and a timestamp is its number of
	// microseconds since 1970.
	ReadTable(ctx context.Context, q TableQuery, f func(values []string) error) error
}

// TableQuery selects columns of the types string, uuid, int32, int64 and timestamp.
type TableQuery struct {
	Contract string
	Columns  []string
	// A sink may leave out rows in which the column NotNull is null, or whose event
	// time is before Since.
	NotNull string
	Since   time.Time
}
