package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

var backoff = sinksession.Backoff{Max: 30 * time.Second}

// leastRetryTime outlasts the plugins of a killed host, which keep their locks for two seconds.
const leastRetryTime = 3 * time.Second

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
	if err == nil {
		r.askedAt = time.Time{} // the round's end may have cut a count short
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

// All rebuilds until nothing is missing, and returns the number of windows it worked
// on. It waits once for the leases of stalled windows and other hosts to expire. It
// retries transient errors, such as a plugin restart, and gives up after three
// without progress, but not before leastRetryTime.
func (r *Worker) All(ctx context.Context) (windows int, err error) {
	defer r.Leave(ctx)
	began, fails := time.Now(), 0
	for r.Futile() == nil {
		n, err := r.Once(ctx, nil, Options{WindowRows: r.cfg.WindowRows})
		windows += n
		if n > 0 {
			fails = 0
		}
		b, overdue := r.Backlog(), time.Since(began) > 3*r.cfg.LeaseTTL
		patient := fails < 2 || time.Since(began) < leastRetryTime
		switch {
		case err != nil && patient && ctx.Err() == nil && !r.stopping() && sdk.KindOf(err) == sdk.KindRetryable:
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
		case b.Positions == 0 && (b.Windows <= len(r.claimed) || overdue): // no other host holds one
			if lost, err := r.Confirm(ctx); !lost || err != nil {
				return windows, err
			}
			began = time.Now()
			continue
		case overdue:
			return windows, fmt.Errorf("%d positions of lane %s are still missing", b.Positions, r.cfg.Lane)
		}
		if n == 0 && !sinksession.PauseOrStop(ctx, r.cfg.Stop, min(r.cfg.Interval, r.cfg.LeaseTTL/3)) {
			return windows, ctx.Err()
		}
	}
	return windows, r.Futile()
}

// Once plans windows for the streams (all, if nil), works until none is free, and
// returns the number it worked on. An unfinished window is reopened. One that made no
// progress is not counted, and stays leased for a while. A failed Config.Check is an error even if
// nothing seems to be missing. After a window fails, Once moves on to the next,
// unless no session can be opened or several fail in a row.
func (r *Worker) Once(ctx context.Context, streams []sdk.Stream, o Options) (windows int, err error) {
	defer r.keepCounting(ctx, streams)()
	checkErr := r.CheckIfDue(ctx)
	if err := r.plan(ctx, streams, o); err != nil {
		return 0, err
	}
	defer func() { r.queue = nil }()
	var failed error // the first window error
	stalls := map[uint64]int{}
	for streak := 0; ctx.Err() == nil && !r.stopping(); {
		w, err := r.claim(ctx)
		if err != nil || w == nil {
			return windows, errors.Join(failed, cmp.Or(err, checkErr))
		}
		r.waitFor("", time.Time{})
		n, err := r.rebuildLeased(ctx, r.withCompany(ctx, w))
		if errors.Is(err, errStalled) {
			n, err = 0, nil
			stalls[w.ID]++
		}
		if err == nil && (r.cfg.InOrder != nil && w.Fence > 1 || stalls[w.ID] > 1) {
			// New windows are claimed first, so none is left: plan again, or streams
			// in trouble would take turns for ever.
			return windows + n, errors.Join(failed, checkErr)
		}
		if err == nil {
			windows, streak = windows+n, 0
			continue
		}
		r.checkedAt = time.Time{}
		if streak++; streak == maxWindowFailures || ctx.Err() != nil || errors.Is(err, errNoSession) || sdk.KindOf(err) != sdk.KindRetryable {
			return windows, errors.Join(failed, err)
		}
		if failed == nil {
			failed = err
		}
		r.log.Warn("a window could not be rebuilt; going on with the next", "error", err)
	}
	return windows, errors.Join(failed, ctx.Err())
}

// maxWindowFailures is how many windows may fail in a row before the rest are put
// off.
const maxWindowFailures = 3
