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
func (r *Worker) follow(ctx context.Context, w *sdk.RecoveryWindow, known []Known) error {
	before := positions(known[0].Lane.HeldWithin(extent(w)))
	d := r.newDelivery(time.Now().Add(r.cfg.WindowDuration))
	err := d.loadInOrder(ctx, []sdk.RecoveryWindow{*w}, known)
	if err == nil && len(d.legs) > 0 {
		err = d.run(ctx)
	}
	late := errors.Is(err, errOutOfTime)
	if err == nil || late || errors.Is(err, errRefused) {
		return r.complete(ctx, w, before, late, known[0].SetAside)
	}
	if w.Fence < promptClaims && r.cfg.Store.CompleteWindow(ctx, sdk.WindowCompletion{ID: w.ID, Fence: w.Fence}) == nil {
		delete(r.claimed, w.ID)
	}
	return err
}

// loadInOrder adds legs for what lies between the sink's end and each window's.
func (d *delivery) loadInOrder(ctx context.Context, ws []sdk.RecoveryWindow, known []Known) error {
	own, err := d.r.sinkHolds(ctx, known)
	if err != nil {
		return err
	}
	var unrecorded []sdk.CoverageRecord // the sink has more, if a host died in between
	for i := range ws {
		k, at := &known[i], own.of(ws[i].Stream).FirstHole()
		unrecorded = append(unrecorded, sdk.CoverageRecord{Stream: k.Stream, Held: within(k.Missing(Options{}), 0, at)})
		early, err := d.r.wouldOvertake(ctx, k.Stream, own.of(k.Stream))
		if err != nil {
			return err
		}
		// A hole in raw may yet be filled, so nothing after it is sent.
		if todo := without(k.Raw.HeldWithin(coverage.Interval{From: at, Next: min(ws[i].Next, k.Raw.FirstHole())}), heldSet(k.SetAside)); len(todo) > 0 && !early {
			d.add(&ws[i], todo).at = at
		}
	}
	return d.r.record(ctx, unrecorded...)
}

// sinkHolds asks the sink, and retracts any coverage that it has lost.
func (r *Worker) sinkHolds(ctx context.Context, known []Known) (streamSets, error) {
	var streams []sdk.Stream
	for _, k := range known {
		streams = append(streams, k.Stream)
	}
	own, err := byStream(r.cfg.InOrder.Held(ctx, streams))
	if err != nil {
		return nil, fmt.Errorf("%w: ask it what it holds: %w", errNoSession, err)
	}
	if slices.ContainsFunc(known, func(k Known) bool { return len(without(k.Lane.Held(), own.of(k.Stream))) > 0 }) {
		r.checkedAt = time.Time{}
		err = r.CheckIfDue(ctx)
	}
	return own, err
}
