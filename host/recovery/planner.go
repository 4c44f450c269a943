package recovery

import (
	"context"
	"fmt"
	"maps"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// maxWindows limits the windows planned for a lane at one time, since planners and
// stores hold them all in memory. Streams share the limit, but each gets at least
// minWindows so that a stuck stream cannot starve the others.
const (
	maxWindows = 16_384
	minWindows = 16
)

// plan puts windows for what is missing into the store.
func (r *Worker) plan(ctx context.Context, streams []sdk.Stream, o Options) error {
	began := r.beginCount()
	known, err := Read(ctx, r.cfg.Store, r.cfg.Lane, streams)
	if err != nil {
		return err
	}
	if r.cfg.InOrder != nil {
		o.Windows = 1
		r.noteHeldUp(known)
		if err := r.warnOfOrphans(ctx, known); err != nil {
			return err
		}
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
			k.ToRetry = r.pendingRetries(k, o)
		}
		r.reportLost(k.Stream, k.Unrecoverable(Options{}))
		if !r.heldUp[k.Stream] {
			want = append(want, Plan(k, r.scaleToSpread(k.Stream, o))...)
		}
	}
	faultpoint.Hit("plan")
	if len(want) > 0 {
		got, err := r.cfg.Store.PlanWindows(ctx, r.cfg.Lane, want)
		if err != nil {
			return fmt.Errorf("plan windows: %w", err)
		}
		b.count(got)
		for _, w := range got {
			if a := r.toRetry[w.Stream]; a != nil && w.RetrySetAside {
				r.toRetry[w.Stream] = a.Without([]coverage.Interval{{From: w.From, Next: w.Next}})
			}
		}
	}
	r.setBacklog(b, began)
	return nil
}

// forget drops what is known of windows that are gone, and of streams that are complete.
func (r *Worker) forget(known []Known) {
	there, behind := map[uint64]bool{}, map[sdk.Stream]bool{}
	for _, k := range known {
		behind[k.Stream] = true
		for _, w := range k.Windows {
			there[w.ID] = true
		}
	}
	maps.DeleteFunc(r.searcher.searches, func(id uint64, _ *search) bool { return !there[id] })
	maps.DeleteFunc(r.smaller, func(id uint64, _ int) bool { return !there[id] })
	maps.DeleteFunc(r.spread, func(s sdk.Stream, _ float64) bool { return !behind[s] })
}

// Positions are not always records: in a file they are bytes, and a compacted log
// has gaps. To hold about WindowRows records, a window may span up to maxSpread
// times as many positions. A new stream gets only probeWindows until its spread is
// known.
const (
	maxSpread    = 1000
	probeWindows = 4
)

// scaleToSpread adjusts the window size to the stream's positions per record.
func (r *Worker) scaleToSpread(s sdk.Stream, o Options) Options {
	spread, known := r.spread[s]
	if !known {
		o.Windows = min(o.Windows, probeWindows)
		return o
	}
	o.WindowRows = int64(float64(o.WindowRows) * spread)
	return o
}

// noteSpread updates the positions per record after a replay.
func (r *Worker) noteSpread(legs []*leg) {
	var all, rows int64
	for _, l := range legs {
		if read := positions(l.read.Held()); read > 0 {
			all, rows = all+read, rows+l.rows
			r.spread[l.w.Stream], r.lastSpread = spreadOf(read, l.rows), spreadOf(all, rows)
		}
	}
}

func spreadOf(positions, rows int64) float64 {
	return min(max(float64(positions)/float64(max(rows, 1)), 1), maxSpread)
}

// pendingRetries returns the positions that were set aside when the retry was
// requested and still need a window. It omits those that another window has
// delivered or raw has pruned since.
func (r *Worker) pendingRetries(k *Known, o Options) *coverage.Set {
	k.ToRetry = r.toRetry[k.Stream]
	var with coverage.Set
	for _, i := range k.Missing(o) {
		with.AddHeld(i)
	}
	o.RetrySetAside = false
	r.toRetry[k.Stream] = with.Without(k.Missing(o))
	return r.toRetry[k.Stream]
}

// Retrying returns how many positions of a requested retry have no window yet. It
// must not run concurrently with Run or Once.
func (r *Worker) Retrying() (n int64) {
	for _, a := range r.toRetry {
		n += positions(a.Held())
	}
	return n
}

// reportLost raises one alarm for each range that cannot be rebuilt.
func (r *Worker) reportLost(s sdk.Stream, lost []coverage.Interval) {
	known := r.lost[s]
	if known == nil && len(lost) > 0 {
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
