package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Config is what a worker is made of.
type Config struct {
	Lane     string
	Pipeline string
	Owner    string // host name and process, for people
	Raw      sdk.Replayer
	Store    sdk.RecoveryStore
	// Sink is the secondary, in a process of its own.
	Sink sdk.Sink
	// DurableFlush: the sink's receipts promise nothing. What it wrote counts
	// once it says that it has flushed it.
	DurableFlush bool
	// OwnCoverage: the sink notes what it holds, so it is sent positions that have
	// no record, too.
	OwnCoverage bool
	// InOrder is set for a sink that takes each stream in order: see follow.go.
	InOrder sdk.Inventory
	// Blocked, if set, reports that a stream cannot be written now. Its windows are
	// not even read until their leases are over.
	Blocked func(sdk.Stream) bool
	// Check, if set, compares what the store believes of the sink with what the
	// sink says (see Checker). It is called before anything else, again
	// where work has failed, and every CheckEvery.
	Check  func(context.Context) error
	Limits sdk.Limits

	WindowRows     int64
	WindowDuration time.Duration
	LeaseTTL       time.Duration
	Budget         int64
	Interval       time.Duration
	// Attempts is how often a batch that the sink refuses for now is sent
	// before its window is given back.
	Attempts int
	// Yield, if set, says how long to leave the machine to the live path before
	// a batch of so many rows is sent; 0: it does not need it.
	Yield func(rows int) time.Duration
	// Stop, when it closes, asks for an end in good order: what was sent is
	// answered, recorded and completed.
	Stop   <-chan struct{}
	Alarm  func(string)
	Logger *slog.Logger
}

// Worker rebuilds one secondary. Run or Once may be called, one at a time;
// Backlog from anywhere.
type Worker struct {
	cfg Config
	log *slog.Logger
	ses *session
	// lastSession and run begin at random: they are never used again.
	lastSession, run uint64
	watched          map[uint64]watched
	claimed          map[uint64]uint64 // the fences of the windows that are leased to this worker
	checked          time.Time         // zero: the sink is to be asked what it holds
	// again is, while somebody asks for a retry, what was set aside and is in no
	// window yet. It is planned once: what is refused again stays refused.
	again map[sdk.Stream]*coverage.Set
	// spread is how many positions there are for each record, as the newest window
	// of a stream had it.
	spread   map[sdk.Stream]float64
	searches map[uint64]*search // by window
	health   health

	mu      sync.Mutex
	backlog Backlog
	wait    Wait
	lost    map[sdk.Stream]*coverage.Set
}

// watched is a lease that is timed here.
type watched struct {
	version uint64
	since   time.Time
}

// New returns a worker.
func New(cfg Config) *Worker {
	if cfg.InOrder != nil { // this is the sink's live path
		cfg.Interval, cfg.Yield = min(cfg.Interval, followEvery), nil
	}
	return &Worker{cfg: cfg, log: cfg.Logger.With("sink", cfg.Lane), watched: map[uint64]watched{}, claimed: map[uint64]uint64{}, lost: map[sdk.Stream]*coverage.Set{}, again: map[sdk.Stream]*coverage.Set{}, spread: map[sdk.Stream]float64{}, searches: map[uint64]*search{}, health: health{ended: 1},
		lastSession: sinksession.RandomID(), run: sinksession.RandomID()}
}

// Backlog returns what was left when it was last looked at.
func (r *Worker) Backlog() Backlog {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.backlog
}

// Run plans and rebuilds windows until ctx ends or the worker is stopped.
func (r *Worker) Run(ctx context.Context) {
	defer r.Leave(ctx)
	loop := sinksession.Loop{Backoff: backoff, Stop: r.cfg.Stop, OnRetry: r.announceRetry}
	loop.Run(ctx, func() sinksession.Round { return r.round(ctx) })
}

func (r *Worker) round(ctx context.Context) sinksession.Round {
	if r.stopping() {
		return sinksession.Round{Err: sinksession.ErrStopped}
	}
	worked, err := r.Once(ctx, nil, Options{WindowRows: r.cfg.WindowRows})
	r.mu.Lock()
	if err != nil || worked > 0 || r.backlog.Positions == 0 { // otherwise the failed window is just waiting for its lease
		r.backlog.Err = err
	}
	r.mu.Unlock()
	if err != nil || worked > 0 {
		return sinksession.Round{OK: err == nil, Err: err, Progress: worked > 0}
	}
	if r.cfg.InOrder == nil || r.ses != nil && r.ses.dead() {
		r.Close(ctx) // an idle session would hold back a sink's file
	}
	return sinksession.Round{OK: true, Idle: r.cfg.Interval}
}

func (r *Worker) announceRetry(err error, delay time.Duration) {
	r.waitFor("trying again after: "+err.Error(), time.Now().Add(delay))
	r.log.Warn("recovery failed; trying again", "error", err, "in", delay)
}

func (r *Worker) stopping() bool {
	select {
	case <-r.cfg.Stop:
		return true
	default:
		return false
	}
}

// All works until nothing is missing and no window is open, and returns how
// many it worked on. Windows that other hosts hold, or that nothing can be
// done for, are waited for until their leases are over, once. So is what fails
// now and then, like a plugin that is just being started again: the third
// failure without a window between ends it.
func (r *Worker) All(ctx context.Context) (windows int, err error) {
	defer r.Leave(ctx)
	began, fails := time.Now(), 0
	for {
		n, err := r.Once(ctx, nil, Options{WindowRows: r.cfg.WindowRows})
		windows += n
		if n > 0 {
			fails = 0
		}
		b := r.Backlog()
		switch {
		case err != nil && fails < 2 && ctx.Err() == nil && !r.stopping() && sdk.KindOf(err) == sdk.KindRetryable:
			fails++
			r.log.Warn("recovery failed; trying again", "error", err, "in", backoff.Delay(fails))
			if !sinksession.PauseOrStop(ctx, r.cfg.Stop, backoff.Delay(fails)) {
				return windows, err
			}
			continue
		case err != nil || r.stopping():
			return windows, err
		case n > 0:
			began = time.Now()
		case b.Positions == 0:
			return windows, nil
		case time.Since(began) > 3*r.cfg.LeaseTTL:
			return windows, fmt.Errorf("%d positions of lane %s are still missing", b.Positions, r.cfg.Lane)
		}
		if n == 0 && !sinksession.PauseOrStop(ctx, r.cfg.Stop, min(r.cfg.Interval, r.cfg.LeaseTTL/3)) {
			return windows, ctx.Err()
		}
	}
}

// Once plans what is missing of the streams (nil: of all) and works on windows
// until none is free. It returns how many it worked on; what is left of them
// is open again, or stays leased for a while if nothing could be done for it.
// Where the secondary could not say what it holds, that is an error, though
// nothing seems to be missing. A window that fails keeps the next ones from nothing,
// unless there is no session with the secondary, or several fail in a row.
func (r *Worker) Once(ctx context.Context, streams []sdk.Stream, o Options) (windows int, err error) {
	unknown := r.check(ctx)
	if err := r.plan(ctx, streams, o); err != nil {
		return 0, err
	}
	var failed error // of the windows
	for row := 0; ctx.Err() == nil && !r.stopping(); {
		w, err := r.claim(ctx)
		if err != nil || w == nil {
			return windows, errors.Join(failed, cmp.Or(err, unknown))
		}
		r.claimed[w.ID] = w.Fence
		r.waitFor("", time.Time{})
		err = r.work(ctx, w)
		if err == nil && r.cfg.InOrder != nil && w.Fence > 1 {
			// New windows are claimed first, so none is left: plan again, or streams
			// in trouble would take turns for ever.
			return windows + 1, errors.Join(failed, unknown)
		}
		if err == nil {
			windows, row = windows+1, 0
			continue
		}
		r.checked = time.Time{}
		if row++; row == failuresInARow || errors.Is(err, errAway) || sdk.KindOf(err) != sdk.KindRetryable {
			return windows, errors.Join(failed, err)
		}
		if failed == nil {
			failed = err
		}
		r.log.Warn("a window could not be rebuilt; going on with the next", "error", err)
	}
	return windows, errors.Join(failed, ctx.Err())
}

// failuresInARow is after how many windows that fail the others are left for later.
const failuresInARow = 3

// check has the secondary asked what it holds, if it is time.
func (r *Worker) check(ctx context.Context) error {
	if r.cfg.Check == nil || !r.checked.IsZero() && time.Since(r.checked) < CheckEvery {
		return nil
	}
	err := r.cfg.Check(ctx)
	if err == nil {
		r.checked = time.Now()
	}
	return err
}

// maxWindows bounds the windows of a lane that are planned at a time, however
// much is missing: planners and stores hold them all. Streams share it; each has
// minWindows, so that one whose windows come to nothing keeps none from work.
const (
	maxWindows = 16_384
	minWindows = 16
)

// plan puts windows for what is missing into the store.
func (r *Worker) plan(ctx context.Context, streams []sdk.Stream, o Options) error {
	known, err := Read(ctx, r.cfg.Store, r.cfg.Lane, streams)
	if err != nil {
		return err
	}
	if r.cfg.InOrder != nil {
		o.Windows = 1
	}
	if o.Windows == 0 {
		o.Windows = max(maxWindows/max(len(known), 1), minWindows)
	}
	var want []sdk.RecoveryWindow
	var b Backlog
	if streams == nil {
		r.forget(known)
	}
	for i := range known {
		k := &known[i]
		b.add(k.Backlog())
		if o.RetrySetAside {
			k.Again = r.retries(k, o)
		}
		r.alarm(k.Stream, k.Unrecoverable(Options{}))
		want = append(want, Plan(k, r.sized(k.Stream, o))...)
	}
	faultpoint.Hit("plan")
	if len(want) > 0 {
		got, err := r.cfg.Store.PlanWindows(ctx, r.cfg.Lane, want)
		if err != nil {
			return fmt.Errorf("plan windows: %w", err)
		}
		b.count(got)
		for _, w := range got {
			if a := r.again[w.Stream]; a != nil && w.RetrySetAside {
				r.again[w.Stream] = a.Without([]coverage.Interval{{From: w.From, Next: w.Next}})
			}
		}
	}
	r.mu.Lock()
	b.Rebuilt, b.SetAside, b.Err, b.At = r.backlog.Rebuilt, r.backlog.SetAside, r.backlog.Err, time.Now()
	r.backlog = b
	r.mu.Unlock()
	return nil
}

// Positions of a file are bytes, and those of a compacted log have gaps: a window is
// to have about as many records as WindowRows says, and may span widest times the
// positions. Of a stream that this worker knows nothing of yet, a few windows are
// planned to find out.
const (
	widest = 1000
	probes = 4
)

// sized fits the options to how a stream's records lie.
func (r *Worker) sized(s sdk.Stream, o Options) Options {
	spread, known := r.spread[s]
	if !known {
		o.Windows = min(o.Windows, probes)
		return o
	}
	o.WindowRows = int64(float64(o.WindowRows) * spread)
	return o
}

// learn notes how the records of a stream lie, after some were read.
func (r *Worker) learn(s sdk.Stream, positions, rows int64) {
	if positions > 0 {
		r.spread[s] = min(max(float64(positions)/float64(max(rows, 1)), 1), widest)
	}
}

// retries is what of a stream is still to be planned for a retry: of all that was set
// aside when it was first asked for, what a retry can send. A window that somebody else
// had planned may have been in the way, and may have delivered it; raw may hold it no
// more.
func (r *Worker) retries(k *Known, o Options) *coverage.Set {
	k.Again = r.again[k.Stream]
	var with coverage.Set
	for _, i := range k.Missing(o) {
		with.AddHeld(i)
	}
	o.RetrySetAside = false
	r.again[k.Stream] = with.Without(k.Missing(o))
	return r.again[k.Stream]
}

// Retrying is how many positions a retry was asked for that are in no window yet.
// Not beside Run or Once.
func (r *Worker) Retrying() (n int64) {
	for _, a := range r.again {
		n += positions(a.Held())
	}
	return n
}

// alarm tells once of what cannot be rebuilt.
func (r *Worker) alarm(s sdk.Stream, lost []coverage.Interval) {
	known := r.lost[s]
	if known == nil {
		known = &coverage.Set{}
		r.lost[s] = known
	}
	for _, i := range lost {
		for _, n := range known.Missing(i) {
			r.cfg.Alarm(fmt.Sprintf("positions [%d,%d) of %s are not in sink %q and were pruned from raw: they cannot be rebuilt", n.From, n.Next, s, r.cfg.Lane))
		}
		known.AddHeld(i)
	}
}

func positions(in []coverage.Interval) (n int64) {
	for _, i := range in {
		n += i.Next - i.From
	}
	return n
}

// claim leases a window that is free. One is free too if its lease did not
// change for its whole time, in a store without a clock, or with one that was
// set back: the lease of a host that has died would last as much longer.
func (r *Worker) claim(ctx context.Context) (*sdk.RecoveryWindow, error) {
	c := sdk.WindowClaim{Lane: r.cfg.Lane, Holder: r.cfg.Owner, TTL: r.cfg.LeaseTTL}
	faultpoint.Hit("claim")
	w, err := r.cfg.Store.ClaimWindow(ctx, c)
	if err != nil || w != nil {
		return w, err
	}
	windows, err := r.cfg.Store.Windows(ctx, r.cfg.Lane)
	if err != nil {
		return nil, err
	}
	r.watch(windows)
	r.keepClaims(windows)
	r.waitForLease(windows)
	for _, id := range slices.Sorted(maps.Keys(r.watched)) { // the oldest window first
		seen := r.watched[id]
		if time.Since(seen.since) < r.cfg.LeaseTTL {
			continue
		}
		c.ID, c.LeaseVersion = id, seen.version
		if got, err := r.cfg.Store.ClaimWindow(ctx, c); err != nil || got != nil {
			return got, err
		}
	}
	return nil, nil
}

// watch notes since when each lease has not changed that no clock will end in
// time.
func (r *Worker) watch(windows []sdk.RecoveryWindow) {
	seen := map[uint64]watched{}
	for _, w := range windows {
		if w.State != sdk.WindowClaimed || w.Lease != sdk.NoClock && w.Lease <= r.cfg.LeaseTTL {
			continue
		}
		was, ok := r.watched[w.ID]
		if !ok || was.version != w.LeaseVersion {
			was = watched{w.LeaseVersion, time.Now()}
		}
		seen[w.ID] = was
	}
	r.watched = seen
}

func (r *Worker) session(ctx context.Context) (*session, error) {
	if r.ses != nil {
		return r.ses, nil
	}
	s, err := r.openSession(ctx)
	r.ses = s
	return s, err
}

// Close ends the session with the secondary, if one is open. Not beside Run or
// Once.
func (r *Worker) Close(ctx context.Context) {
	if r.ses != nil {
		r.ses.close(ctx)
		r.ses = nil
	}
}

var backoff = sinksession.Backoff{Max: 30 * time.Second}
