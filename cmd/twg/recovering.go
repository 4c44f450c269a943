package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// recovering is one request at work.
type recovering struct {
	workerRecoverer
	request recoverRequest
	first   *standing // before any takeover
	stop    <-chan struct{}
	worker  *recovery.Worker

	// These are owned by run until it has returned.
	windows       int
	lostTakeovers int
	final         *standing // by which it was done; what a host ingests later is not the request's
}

// run works until nothing of the request is missing, or until three leases have
// passed in which nothing could be done: whoever held a window had time.
func (j *recovering) run(ctx context.Context) error {
	defer func() { j.worker.Leave(context.WithoutCancel(ctx)) }()
	defer logWaits(ctx, j.log, j.waits)()
	o := recovery.Options{WindowRows: j.recovery.WindowRows, Within: coverage.Interval{From: j.request.from, Next: j.request.to}, RetrySetAside: j.request.retryRejected}
	fails := 0
	for quiet := time.Now(); j.worker.Futile() == nil; {
		n, err := j.worker.Once(ctx, j.first.streams, o)
		j.windows += n
		if n > 0 {
			quiet, fails = time.Now(), 0
		}
		if err != nil {
			if fails++; fails == 3 || sdk.KindOf(err) != sdk.KindRetryable {
				return err
			}
			j.log.Warn("recovery failed; trying again", "error", err)
		}
		if over, err := j.over(ctx, time.Since(quiet) > 3*j.recovery.LeaseTTL); over || err != nil {
			return err
		}
		select {
		case <-j.stop:
			return nil
		case <-time.After(j.pause(n)):
		}
	}
	return j.worker.Futile()
}

// over reports whether the request is overdue, or done with the sink's agreement.
func (j *recovering) over(ctx context.Context, overdue bool) (bool, error) {
	s, err := j.standing(ctx, j.request)
	if err != nil {
		return overdue, err
	}
	if orphans := j.orphanedAgain(s); len(orphans) > 0 {
		return false, j.adoptAgain(ctx, orphans)
	}
	if j.lacksAny(s) || !overdue && j.hasWindows(s) {
		return overdue, nil
	}
	lost, err := j.worker.Confirm(ctx)
	if !lost {
		j.final = s
	}
	return !lost, err
}

// pause is how long to rest after so many windows. A sink that upserts gets only one
// of each stream in a round.
func (j *recovering) pause(windows int) time.Duration {
	if windows > 0 && j.caps.Upserts {
		return 0
	}
	return min(j.recovery.Interval, j.recovery.LeaseTTL/3)
}

func (j *recovering) waits(now time.Time) []wait {
	w := j.worker.Waiting()
	if f := j.tables.LongestWait(); f != nil {
		w = recovery.Wait{Reason: fmt.Sprintf("%s is %v", f.Stream, f), Since: f.Since}
	}
	return worthShowing([]wait{{Wait: view.Wait{Part: "recovery " + j.lane, Reason: w.Reason, Since: w.Since, Until: w.Until}}}, j.secrets, now)
}

// lacksAny reports whether the request has a hole below the live floor, or records to retry.
func (j *recovering) lacksAny(s *standing) bool {
	r := j.tally(s)
	return r.Left > r.Live || j.worker.Retrying() > 0
}

func (j *recovering) hasWindows(s *standing) bool {
	return slices.ContainsFunc(s.lanes[0].windows, func(w sdk.RecoveryWindow) bool {
		return w.State != sdk.WindowUnrecoverable && w.From < j.request.to && w.Next > j.request.from
	})
}

// tally counts what is missing of the request.
func (j *recovering) tally(s *standing) (r recoverResult) {
	for _, l := range s.lanes[0].streams {
		missing := clip(l.missing, j.request)
		r.Left += positions(missing)
		r.Live += positions(missing) - positions(below(missing, l.liveFloor))
		r.Unrecoverable += positions(clip(l.lost, j.request))
	}
	if j.request.retryRejected {
		r.Unsent = j.worker.Retrying() + unsent(s.lanes[0], j.request)
	}
	return r
}

// unsent counts what was set aside, and waits in windows to be sent again.
func unsent(l laneStanding, req recoverRequest) (n int64) {
	aside := map[sdk.Stream]*coverage.Set{}
	for _, x := range l.streams {
		aside[x.stream] = &coverage.Set{}
		for _, i := range clip(x.aside, req) {
			aside[x.stream].AddHeld(i)
		}
	}
	for _, w := range l.windows {
		if a := aside[w.Stream]; a != nil && w.RetrySetAside && w.State != sdk.WindowUnrecoverable {
			n += positions(a.HeldWithin(coverage.Interval{From: w.From, Next: w.Next}))
		}
	}
	return n
}

func clip(is []coverage.Interval, req recoverRequest) (out []coverage.Interval) {
	for _, i := range below(is, req.to) {
		if i.From = max(i.From, req.from); !i.Empty() {
			out = append(out, i)
		}
	}
	return out
}

func (j *recovering) result(ctx context.Context) (_ recoverResult, err error) {
	b, s := j.worker.Backlog(), j.final
	if s == nil {
		s, err = j.standing(ctx, j.request)
	}
	if err != nil {
		return recoverResult{Windows: j.windows, Rebuilt: b.Rebuilt, Rejected: b.SetAside, Left: b.Positions, Unrecoverable: b.Unrecoverable}, err
	}
	r := j.tally(s)
	r.Windows, r.Rebuilt, r.Rejected = j.windows, b.Rebuilt, b.SetAside
	return r, nil
}

// report tells progress until ctx ends.
func (j *recovering) report(ctx context.Context, progress func(recoverResult)) {
	tick := time.NewTicker(refreshEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			b := j.worker.Backlog()
			progress(recoverResult{Windows: b.Windows, Rebuilt: b.Rebuilt, Rejected: b.SetAside, Left: b.Positions})
		}
	}
}
