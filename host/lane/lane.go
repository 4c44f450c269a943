// Package lane delivers records to one secondary sink as soon as the primary-raw
// sink holds them. A lane never blocks the pipeline: it sheds batches that do not
// fit in its buffer, and recovery rebuilds them from raw. Receipts become the lane's
// coverage in the offset store, and the live floor marks the position below which
// nothing is in flight (see docs/internals/design.md#recovery).
package lane

import (
	"log/slog"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Lane is one secondary's live lane. Its methods are safe for concurrent use, and
// only Run, Settle and Drain block.
type Lane struct {
	cfg Config
	log *slog.Logger

	wakeWriter, wakeFlusher, wakeRecorder, wakeDrain chan struct{}
	recording                                        chan struct{} // a lock that serializes Settle

	mu            sync.Mutex
	queue         []*piece            // to be sent
	retrying      map[*piece]struct{} // refused; they wait for their next attempt
	ses           *session            // nil between sessions
	lastPiece     uint64              // the latest piece id
	isolateUpTo   uint64              // the last piece to send on its own, to find a culprit
	bytes         int64               // of all pieces that are held
	streams       map[sdk.Stream]*stream
	startWaitOver bool // see StopAwaitingStart
	draining      bool // new batches are shed
	closed        bool // nothing more is recorded
	stat          Status
	noticedAt     time.Time // of Config.ShedNotice
}

// New returns a lane that does nothing until Run.
func New(cfg Config) *Lane {
	if cfg.Sent == nil {
		cfg.Sent = func(*sdk.Batch) {}
	}
	if cfg.Weigh == nil {
		cfg.Weigh = (*sdk.Batch).Bytes
	}
	if cfg.Answered == nil {
		cfg.Answered = func(time.Duration) {}
	}
	signal := func() chan struct{} { return make(chan struct{}, 1) }
	return &Lane{cfg: cfg, log: cfg.Logger.With("sink", cfg.Name), wakeWriter: signal(), wakeFlusher: signal(), wakeRecorder: signal(),
		wakeDrain: signal(), recording: signal(), streams: map[sdk.Stream]*stream{}, retrying: map[*piece]struct{}{}, stat: Status{Name: cfg.Name, Follows: cfg.Follows}}
}

func wake(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
