package lane

import (
	"context"
	"log/slog"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Config configures a Lane. Callbacks and flags are optional.
type Config struct {
	Name     string // the lane's name in the store
	Pipeline string
	Owner    string // host name and process, for display
	Sink     sdk.Sink
	// Follows leaves all delivery to recovery. The lane opens no session and only keeps
	// the live floor at raw's frontier.
	Follows bool
	// DurableFlush means that receipts only free the buffer: data becomes coverage once
	// the sink reports it flushed.
	DurableFlush bool
	Store        sdk.RecoveryStore // the primary-raw sink's
	// Check, if set, compares the recorded coverage with what the sink really holds. It
	// runs at the start of each session, after earlier receipts have been recorded, and
	// then every CheckEvery.
	Check      func(context.Context) error
	CheckEvery time.Duration
	// Buffer limits the bytes held, as measured by Weigh. A nil Weigh counts only frame
	// bytes.
	Buffer int64
	Weigh  func(*sdk.Batch) int64
	// ShedNotice, if set, is logged as an error once a minute while the buffer overflows.
	ShedNotice string
	// Patient makes Drain wait for a new session if the last one left batches
	// unanswered. Otherwise nobody delivers them until their streams are assigned again.
	// It also waits for the first session, which a short run can overtake.
	Patient bool
	// Attempts is how many times a refused span is sent before it is left to recovery.
	Attempts int
	// MaxAckDelay is how long a batch may wait for its receipt before a Flush
	// asks for it.
	MaxAckDelay time.Duration
	// FileAge is how long the sink is left to complete a file by itself before
	// MaxAckDelay begins to count.
	FileAge time.Duration
	Limits  sdk.Limits
	Logger  *slog.Logger
	// Sent is called for each batch sent, and Answered with the time until its last
	// receipt. Calls are serialized, and must not block or call back into the lane.
	Sent     func(*sdk.Batch)
	Answered func(time.Duration)
}
