package recovery

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Worker rebuilds one secondary. Calls to Run and Once must not overlap; Backlog and
// Drain are safe from any goroutine.
type Worker struct {
	cfg Config
	log *slog.Logger
	ses *session
	// lastSession and run start at random values so that ids are never reused.
	lastSession, run uint64
	watched          map[uint64]watchedLease
	claimed          map[uint64]uint64 // the fences of the windows that are leased to this worker
	checkedAt        time.Time         // zero forces a check
	unchecked        bool              // a window has been worked on since
	relapses         int               // the checks that found a loss after that
	completeAt       time.Time         // when a refused claim last found nothing missing
	// toRetry holds the positions of a requested retry that have no window yet. Each is
	// planned only once, so a second rejection is final.
	toRetry map[sdk.Stream]*coverage.Set
	// spread is each stream's positions per record, measured on its latest window, and
	// lastSpread that of the latest delivery.
	spread     map[sdk.Stream]float64
	lastSpread float64
	// smaller is, by window id, a sixteenth of what its last group left unfinished. A window
	// that makes groups fail is alone after three at most.
	smaller  map[uint64]int
	steady   bool                 // the latest claim finished its windows
	queue    []sdk.RecoveryWindow // the lane's windows in the order of their turns, as last listed
	shared   bool                 // other hosts were at work then
	heldUp   map[sdk.Stream]bool  // by their predecessors, at the last planning
	orphans  map[sdk.Stream]bool  // that were warned of
	surveyed bool                 // neverBegun has looked
	searcher *searcher
	// delivering is full while batches may be in flight, or their answers unrecorded.
	delivering chan struct{}

	mu      sync.Mutex
	backlog Backlog
	askedAt time.Time // when the first count began that none has answered since
	wait    Wait
	lost    map[sdk.Stream]*coverage.Set
}

// New returns a worker.
func New(cfg Config) *Worker {
	if cfg.InOrder != nil { // this is the sink's live path
		cfg.Interval, cfg.Yield = min(cfg.Interval, followEvery), nil
	}
	r := &Worker{
		cfg: cfg, log: cfg.Logger.With("sink", cfg.Lane),
		lastSession: sinksession.RandomID(), run: sinksession.RandomID(),
		watched: map[uint64]watchedLease{}, claimed: map[uint64]uint64{}, smaller: map[uint64]int{}, delivering: make(chan struct{}, 1),
		lost: map[sdk.Stream]*coverage.Set{}, toRetry: map[sdk.Stream]*coverage.Set{}, spread: map[sdk.Stream]float64{},
		orphans: map[sdk.Stream]bool{},
	}
	r.backlog.Unreached = cfg.Check != nil
	r.searcher = newSearcher(r)
	return r
}

func (r *Worker) stopping() bool {
	select {
	case <-r.cfg.Stop:
		return true
	default:
		return false
	}
}

// Drain waits, after Config.Stop was closed, until all that was sent is answered and
// recorded, or ctx ends. Unlike the end of Run, it does not wait for a plugin that is away.
func (r *Worker) Drain(ctx context.Context) {
	select {
	case r.delivering <- struct{}{}:
		<-r.delivering
	case <-ctx.Done():
		if len(r.delivering) > 0 {
			r.log.Warn("the stop did not wait any longer for the secondary to answer rebuilt records, or for raw to record that; they will be sent again")
		}
	}
}

func (r *Worker) session(ctx context.Context) (*session, error) {
	if r.ses != nil {
		return r.ses, nil
	}
	s, err := r.openSession(ctx)
	r.ses = s
	return s, err
}

// Close ends the session with the secondary, if one is open. It must not run
// concurrently with Run or Once.
func (r *Worker) Close(ctx context.Context) {
	if r.ses != nil {
		r.ses.close(ctx)
		r.ses = nil
	}
}
