// Package ingest delivers encoded records to one Zerobus table, at least once and in order.
package ingest

import (
	"context"
	"errors"
	"time"
)

// Transport opens connections to one table. Ephemeral is the only one so far. One for
// persistent streams would acknowledge what a resume reports as committed instead of
// sending it; one for Arrow Flight would turn counts of records into offsets.
//
// An sdk.Error from a transport or its connections ends the stream. After any other
// error the stream connects again.
type Transport interface {
	// Connect returns once the server is ready for records. The connection outlives ctx.
	Connect(ctx context.Context) (Conn, error)
}

// Conn is one connection. One goroutine sends while another receives.
type Conn interface {
	// Send is called with the offsets 0, 1, 2 and so on. If it fails, Recv says why.
	Send(offset int64, m *Message) error
	CloseSend() error
	Recv() (Event, error)
	// Close makes Send and Recv return.
	Close()
}

// Event is an acknowledgement or a close signal.
type Event struct {
	// Acked is the offset up to which all messages are durable, unless Closing is set.
	Acked int64
	// Closing says that the server ends the connection after Grace.
	Closing bool
	Grace   time.Duration
}

// ErrRefused marks an error of Recv that blames some unacknowledged record.
var ErrRefused = errors.New("the service refuses a record")

// errDenied marks an error of Recv that is final if the next connection ends with it too.
var errDenied = errors.New("the service denies access")
