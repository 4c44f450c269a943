package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A secondary that upserts takes a span only where its own coverage of the stream
// ends. It has no live lane and follows raw instead. A window is then no more than a
// lease on the stream: whoever holds it asks the sink where it stands, and sends all
// from there to the window's end. The order therefore depends neither on leases nor
// on what the store believes.

// followEvery is the longest interval between polls of raw for such a secondary.
const followEvery = time.Second

// promptClaims is how many claims of a window follow a failure at once. After that
// leases pace them, so that a stream in trouble leaves time for the others.
const promptClaims = 3

// InOrder returns Config.InOrder for a sink.
func InOrder(sink sdk.Sink, caps sdk.Capabilities) sdk.Inventory {
	if own, ok := sdk.InventoryOf(sink); ok && caps.Upserts {
		return own
	}
	return nil
}

// follow is rebuild for a sink that takes streams in order.
func (r *Worker) follow(ctx context.Context, w *sdk.RecoveryWindow, k *Known) error {
	before := positions(k.Lane.HeldWithin(coverage.Interval{From: w.From, Next: w.Next}))
	err := r.catchUp(ctx, w, k)
	late := errors.Is(err, errOutOfTime)
	if err == nil || late || errors.Is(err, errRefused) {
		return r.complete(ctx, w, before, late, k.SetAside)
	}
	if w.Fence < promptClaims && r.cfg.Store.CompleteWindow(ctx, sdk.WindowCompletion{ID: w.ID, Fence: w.Fence}) == nil {
		delete(r.claimed, w.ID)
	}
	return err
}

// catchUp sends what lies between the sink's end and the window's.
func (r *Worker) catchUp(ctx context.Context, w *sdk.RecoveryWindow, k *Known) (err error) {
	d := r.newDelivery(w, time.Now().Add(r.cfg.WindowDuration))
	if d.at, err = r.sinkEnd(ctx, k); err != nil {
		return err
	}
	// The sink may have more than was recorded, if a host died in between.
	unrecorded := heldSet(within(k.Missing(Options{}), 0, d.at))
	if err := d.cover(ctx, *unrecorded, coverage.Set{}); err != nil {
		return err
	}
	// A hole in raw may yet be filled, so nothing after it is sent.
	todo := without(k.Raw.HeldWithin(coverage.Interval{From: d.at, Next: min(w.Next, k.Raw.FirstHole())}), heldSet(k.SetAside))
	if len(todo) == 0 {
		return nil
	}
	return d.run(ctx, todo)
}

// sinkEnd returns the next position that the sink expects, and retracts any coverage
// that it has lost.
func (r *Worker) sinkEnd(ctx context.Context, k *Known) (int64, error) {
	own, err := r.cfg.InOrder.Held(ctx, []sdk.Stream{k.Stream})
	if err != nil {
		return 0, fmt.Errorf("%w: ask it what it holds: %w", errNoSession, err)
	}
	if len(lostOf([]sdk.StreamCoverage{{Stream: k.Stream, Set: k.Lane}}, own)) > 0 {
		r.checkedAt = time.Time{}
		err = r.checkIfDue(ctx)
	}
	if len(own) == 0 || own[0].Set == nil {
		return 0, err
	}
	return own[0].Set.FirstHole(), err
}

// readInOrder sends todo without a gap. What lies between its intervals is void,
// pruned or set aside: the sink is led over it, and the lane does not hold it.
func (d *delivery) readInOrder(ctx context.Context, todo []coverage.Interval) error {
	for _, i := range todo {
		d.passed = append(d.passed, coverage.Interval{From: d.at, Next: i.From})
		if err := d.passTo(ctx, i.From); err != nil {
			return err
		}
		if err := d.readTo(ctx, i.Next); err != nil {
			return err
		}
	}
	return nil
}

// readTo sends what raw holds from d.at to next. Where Replay jumps, the positions
// in between are read by themselves: only the end of a Replay tells whether they
// have no rows or could not be read.
func (d *delivery) readTo(ctx context.Context, next int64) error {
	for d.at < next {
		jump, err := d.readJoined(ctx, next)
		if jump > 0 {
			err = d.readTo(ctx, jump)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var errJump = errors.New("a replayed batch does not join the one before")

// readJoined replays up to next, or until a batch jumps to a later position.
func (d *delivery) readJoined(ctx context.Context, next int64) (jump int64, _ error) {
	d.todo = []coverage.Interval{{From: d.at, Next: next}}
	read, err := d.r.cfg.Raw.Replay(ctx, sdk.Window{Stream: d.w.Stream, From: d.at, Next: next}, func(b *sdk.Batch) error {
		i := slices.IndexFunc(b.Spans, func(s sdk.Span) bool { return s.From < next && s.Next > d.at })
		switch {
		case i < 0:
			return nil
		case b.Spans[i].From > d.at:
			jump = b.Spans[i].From
			return errJump
		case b.Frame.Len() == 0:
			return d.passTo(ctx, min(b.Spans[i].Next, next))
		}
		d.at = min(b.Spans[i].Next, next)
		return d.sendMissing(ctx, b)
	})
	if err != nil {
		return jump, err
	}
	return 0, d.passRest(ctx, read, next)
}

// passRest skips the positions after the last batch, if Replay has read them.
func (d *delivery) passRest(ctx context.Context, read []sdk.Span, next int64) error {
	d.noteRead(read)
	if unread := d.read.Missing(coverage.Interval{From: d.at, Next: next}); len(unread) > 0 {
		return fmt.Errorf("raw did not return positions [%d,%d), and the sink must not go on without them", unread[0].From, unread[0].Next)
	}
	return d.passTo(ctx, next)
}

// passTo advances the sink over positions without a row.
func (d *delivery) passTo(ctx context.Context, next int64) error {
	i := coverage.Interval{From: d.at, Next: next}
	if i.Empty() {
		return nil
	}
	d.at = next
	return d.sendSpan(ctx, i)
}
