package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

var (
	errOutOfTime = errors.New("the window's time is over")
	errRefused   = errors.New("the secondary refuses what it is sent again and again")
	errSilent    = errors.New("the secondary does not answer what it was sent, though the window's time is over; the window is left to the next attempt")
	errLeaseLost = errors.New("the lease was lost: another host works on the window")
	errAway      = errors.New("no session with the secondary")
)

// answerTime is how long a secondary may take, at the least, to answer once the
// window's time is over. Then the lease is no longer renewed: a sink that hangs
// would keep the window from every other host.
const answerTime = time.Minute

// near is how many positions that are not wanted may lie between two holes
// that one Replay reads.
const near = 1024

// work rebuilds a window under its lease.
func (r *Worker) work(ctx context.Context, w *sdk.RecoveryWindow) error {
	if r.blocked(w.Stream) {
		return nil
	}
	life, cancel := context.WithCancelCause(ctx)
	renewed := make(chan struct{})
	go func() {
		defer close(renewed)
		r.renew(life, w, cancel)
	}()
	defer func() {
		cancel(nil)
		<-renewed
	}()
	err := r.rebuild(life, w)
	if err != nil {
		r.Close(ctx) // what is unanswered may still land; the next try looks again
	}
	if errors.Is(err, errLeaseLost) || sdk.KindOf(err) == sdk.KindFenced {
		r.log.Info("another host has the window", "stream", w.Stream.String(), "from", w.From, "next", w.Next)
		return nil
	}
	if err != nil {
		return fmt.Errorf("rebuild [%d,%d) of %s: %w", w.From, w.Next, w.Stream, err)
	}
	return nil
}

func (r *Worker) blocked(s sdk.Stream) bool { return r.cfg.Blocked != nil && r.cfg.Blocked(s) }

// renew keeps the lease until ctx ends, and ends the work once it is lost.
func (r *Worker) renew(ctx context.Context, w *sdk.RecoveryWindow, lost context.CancelCauseFunc) {
	last := time.Now()
	for sinksession.Pause(ctx, r.cfg.LeaseTTL/3) {
		_, err := r.cfg.Store.RenewWindow(ctx, w.ID, w.Fence, r.cfg.LeaseTTL)
		switch {
		case err == nil:
			last = time.Now()
		case sdk.KindOf(err) == sdk.KindFenced || time.Since(last) > r.cfg.LeaseTTL:
			lost(errLeaseLost)
			return
		}
	}
}

// rebuild looks again, under the lease, at what is missing, writes that, and
// completes the window with what was read or was covered already.
func (r *Worker) rebuild(ctx context.Context, w *sdk.RecoveryWindow) error {
	known, _, err := read(ctx, r.cfg.Store, r.cfg.Lane, []sdk.Stream{w.Stream})
	if err != nil {
		return err
	}
	k := &known[0]
	if r.cfg.InOrder != nil {
		return r.follow(ctx, w, k)
	}
	hull := coverage.Interval{From: w.From, Next: w.Next}
	o := Options{Within: hull, RetrySetAside: w.RetrySetAside}
	before, todo := positions(k.Lane.HeldWithin(hull)), k.Missing(o)
	var late bool
	var refused []coverage.Interval
	if len(todo) > 0 {
		refused, err = r.deliver(ctx, w, todo)
		if errors.Is(err, errDeadly) && w.RetrySetAside {
			if again := r.searches[w.ID].among(k.SetAside); len(again) > 0 {
				refused, err = append(refused, again...), nil // they stay set aside
			}
		}
		if late = errors.Is(err, errOutOfTime); err != nil && !late && !errors.Is(err, errRefused) {
			return err
		}
	}
	return r.complete(ctx, w, before, late, refused)
}

// carryOut writes the holes in one session and records what the sink answered, before
// anything is completed, and also where the session fails in between: what was
// confirmed is there. When the time is over it settles what was sent and stops.
func (r *Worker) carryOut(ctx context.Context, d *delivery, todo []coverage.Interval) error {
	w := d.w
	ses, err := r.session(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", errAway, err)
	}
	r.run++
	ses.take() // of a window that was given up: its coverage is read again
	d.ses = ses
	late := d.replay(ctx, todo)
	r.learn(w.Stream, positions(d.read.Held()), d.rows)
	limit := recordTime
	if ctx.Err() != nil { // it is to end
		limit = sinksession.CloseTimeout
	}
	recording, cancel := context.WithTimeout(grace.Detach(ctx), limit)
	defer cancel()
	err = d.finish(recording)
	switch {
	case errors.Is(late, errRefused):
		r.log.Warn("the secondary refuses for now what is rebuilt; the rest of the window waits", "stream", w.Stream.String(), "from", w.From, "next", w.Next,
			"attempts", r.cfg.Attempts)
	case late != nil && !errors.Is(late, errOutOfTime) && !errors.Is(late, errTurn):
		return errors.Join(late, err)
	}
	if err != nil {
		return err
	}
	return late
}

// recordTime bounds the call that records what a window came to.
const recordTime = 30 * time.Second

// batchesOf groups holes that are near each other: one Replay each.
func (r *Worker) batchesOf(todo []coverage.Interval) (out [][]coverage.Interval) {
	for _, i := range todo {
		if n := len(out) - 1; n >= 0 && i.From-out[n][len(out[n])-1].Next <= near {
			out[n] = append(out[n], i)
			continue
		}
		out = append(out, []coverage.Interval{i})
	}
	return out
}

// complete ends the lease with what the lane has now. What raw calls void,
// unless it was pruned, will never be delivered and is done too.
//
// What the sink has set aside is done as well; in a retry, only what it has refused
// again.
//
// A window of which nothing could be done, but for want of time, is not given
// back: it would be claimed again at once. Its lease runs out instead.
func (r *Worker) complete(ctx context.Context, w *sdk.RecoveryWindow, before int64, late bool, refused []coverage.Interval) error {
	known, _, err := read(ctx, r.cfg.Store, r.cfg.Lane, []sdk.Stream{w.Stream})
	if err != nil {
		return err
	}
	k := &known[0]
	hull := coverage.Interval{From: w.From, Next: w.Next}
	lost := k.Unrecoverable(Options{Within: hull})
	done := k.Lane.Clone()
	for _, i := range k.settledAside(w, refused) {
		done.AddHeld(i)
	}
	for _, v := range k.Raw.Voids() {
		if v.Reason != coverage.Pruned {
			done.AddHeld(v.Interval)
		}
	}
	settled := done.Clone()
	for _, i := range lost {
		settled.AddHeld(i)
	}
	if left := settled.Missing(hull); len(left) > 0 && !late && positions(k.Lane.HeldWithin(hull)) == before {
		r.log.Warn("nothing could be done for a window; it waits until its lease is over", "stream", w.Stream.String(),
			"from", left[0].From, "next", left[len(left)-1].Next, "lease", r.cfg.LeaseTTL)
		return nil
	}
	faultpoint.Hit("complete")
	err = r.cfg.Store.CompleteWindow(ctx, sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Done: doneOf(done, hull), Unrecoverable: lost})
	if err == nil {
		delete(r.claimed, w.ID)
	}
	if sdk.KindOf(err) == sdk.KindRejected { // since it was read, coverage was taken back: the sink has lost what it had
		return sdk.Errorf(sdk.KindRetryable, "complete window", "%w", err)
	}
	return err
}

// settledAside is what a window need not be kept for, though the sink does not have
// it: what was set aside. In a retry it is what was refused again, and what raw does
// not have any more.
func (k *Known) settledAside(w *sdk.RecoveryWindow, refused []coverage.Interval) []coverage.Interval {
	if !w.RetrySetAside {
		return k.SetAside
	}
	out := slices.Clone(refused)
	for _, i := range k.SetAside {
		out = append(out, k.Raw.Missing(i)...)
	}
	return out
}

// yield leaves the machine to the live path for as long as that needs it, but
// not without end: recovery goes on, slowly.
func (r *Worker) yield(ctx context.Context, rows int) {
	if r.cfg.Yield == nil {
		return
	}
	for began := time.Now(); time.Since(began) < r.cfg.Yield(rows) && !r.stopping(); {
		if !sinksession.Pause(ctx, yieldStep) {
			return
		}
	}
}

// yieldStep is how often it is asked whether the live path still is in need.
const yieldStep = 10 * time.Millisecond
