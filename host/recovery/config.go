package recovery

import (
	"log/slog"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Config configures a Worker.
type Config struct {
	Lane     string
	Pipeline string
	Owner    string // host name and process, for display
	Raw      sdk.Replayer
	Store    sdk.RecoveryStore
	// Bulk, if set, lets windows be rebuilt together: see group.go.
	Bulk sdk.BulkStore
	// RawInFiles means that raw's streams share files, which a replay reads whole. Large
	// windows are then rebuilt together too.
	RawInFiles bool
	// Sink is the secondary, in a process of its own.
	Sink sdk.Sink
	// SinkInFiles means that it answers only when a file is complete, so each flush makes one.
	SinkInFiles bool
	// Abreast is how many streams it writes at once: see abreast.go.
	Abreast int
	// TablePerTopic means that it is typed, and may have a table for each topic.
	TablePerTopic bool
	// DurableFlush means that writes count only once the sink reports them flushed.
	DurableFlush bool
	// OwnCoverage means that the sink tracks its own coverage, so it is also sent
	// positions without a record.
	OwnCoverage bool
	// InOrder is set for a sink that takes each stream in order: see follow.go.
	InOrder sdk.Inventory
	// Predecessors gives the earlier names of a stream that was reset or cut. InOrder needs it.
	Predecessors func(sdk.Stream) []sdk.Stream
	// Blocked, if set, reports that a stream cannot be written now. Its windows are
	// not even read until their leases are over.
	Blocked func(sdk.Stream) bool
	// Check, if set, runs at the start, after a failure, every CheckEvery, and in Confirm.
	Check  Check
	Limits sdk.Limits

	WindowRows     int64
	WindowDuration time.Duration
	LeaseTTL       time.Duration
	Budget         int64
	Interval       time.Duration
	// Attempts is how many times a refused batch is sent before its window is put off.
	Attempts int
	// Yield, if set, returns how long to give way to the live path before sending a
	// batch with that many rows.
	Yield func(rows int) time.Duration
	// Closing Stop requests a graceful stop: batches in flight are still answered and
	// recorded, and their window is completed.
	Stop   <-chan struct{}
	Alarm  func(string)
	Logger *slog.Logger
}

// Between returns c with what follows from the capabilities of raw and the secondary.
func (c Config) Between(raw, sink sdk.Capabilities) Config {
	c.Bulk, c.RawInFiles = sdk.BulkOf(c.Store, raw), raw.HoldsUntilClose
	c.SinkInFiles, c.TablePerTopic = sink.HoldsUntilClose, sink.Typed() && !sink.FixedTables
	c.DurableFlush, c.OwnCoverage = sink.FlushesLater(), sink.OwnCoverage
	c.Abreast = sink.RebuildStreams
	return c
}
