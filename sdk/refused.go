package sdk

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk/frame"
)

// RefusedLister is a Sink with the capability KeepsRefused.
type RefusedLister interface {
	// ListRefused calls f for each record that matches, ascending by position within
	// a stream. The record is valid until f returns. It needs no session, and may
	// run beside one, also one that retries these records.
	ListRefused(ctx context.Context, q RefusedQuery, f func(*RefusedRecord) error) error
}

// RefusedQuery selects refused records. A zero field matches all.
type RefusedQuery struct {
	ID       [16]byte
	Contract string
	Topic    string
	Reason   RefusalReason
	Rule     string
	Since    time.Time
}

// RefusedRecord is a record that a sink keeps instead of a row.
type RefusedRecord struct {
	ID        [16]byte
	Stream    Stream
	Record    frame.Record
	RefusedAt time.Time
	Contract  string
	Version   string
	Reason    RefusalReason
	Rule      string
	Detail    string
}
