package sinkkit

import (
	"time"

	"github.com/twg-io/twg/sdk"
)

// Limits say when a transaction or file is complete. A batch is never cut to fit,
// so with zero Limits each one goes by itself.
type Limits struct {
	Rows  int64
	Bytes int64
	// Age is how long to wait for more after the first batch. It counts as zero
	// in a session with sdk.GranularityRecord.
	Age time.Duration
	// Grace replaces FlushGrace where batches come further apart.
	Grace time.Duration
}

// Reached reports whether so many rows and bytes are enough.
func (l Limits) Reached(rows, bytes int64) bool { return rows >= l.Rows || bytes >= l.Bytes }

func (l Limits) in(ses sdk.Session) Limits {
	if ses.Granularity == sdk.GranularityRecord {
		l.Age = 0
	}
	return l
}
