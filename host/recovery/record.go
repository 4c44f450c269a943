package recovery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// recordEvery is how far coverage may lag behind the answers while a window is
// worked on: what was not recorded when the host dies is sent again.
const recordEvery = 5 * time.Second

// recordTimeout limits the final store call of a delivery.
const recordTimeout = 30 * time.Second

// finish records the last receipts. Positions without a row are recorded too, unless
// the sink tracks its own coverage and must confirm them.
func (d *delivery) finish(ctx context.Context) error {
	var bare coverage.Set
	for _, i := range d.read.Held() {
		for _, n := range d.sent.Missing(i) {
			if !d.r.cfg.OwnCoverage {
				bare.AddHeld(n)
			}
		}
	}
	return d.record(ctx, bare.Held()...)
}

// record adds the receipts since the last call, and the intervals in more, to the
// lane's coverage.
func (d *delivery) record(ctx context.Context, more ...coverage.Interval) error {
	d.recordedAt = time.Now()
	held, aside := d.ses.takeCoverage()
	if len(held.Held()) > 0 && d.ses.takeConfirmed() {
		d.tookRecords = true
	}
	for _, i := range more {
		held.AddHeld(i)
	}
	return d.cover(ctx, *held.Without(d.passed), aside)
}

// cover records what the lane has, and what is set aside.
func (d *delivery) cover(ctx context.Context, held, aside coverage.Set) error {
	rec := sdk.CoverageRecord{Stream: d.w.Stream, Held: slices.Clone(held.Held()), SetAside: slices.Clone(aside.Held())}
	if len(rec.Held) == 0 && len(rec.SetAside) == 0 {
		return nil
	}
	faultpoint.Hit("recover-cover")
	if err := d.r.cfg.Store.Record(ctx, d.r.cfg.Lane, []sdk.CoverageRecord{rec}); err != nil {
		return fmt.Errorf("record coverage of lane %s: %w", d.r.cfg.Lane, err)
	}
	d.refused = append(d.refused, rec.SetAside...)
	for _, i := range slices.Concat(rec.Held, rec.SetAside) {
		d.covered.AddHeld(i)
	}
	d.r.mu.Lock()
	d.r.backlog.Rebuilt += positions(rec.Held)
	// Keep the backlog current: the next plan may be hours away.
	d.r.backlog.Positions = max(d.r.backlog.Positions-positions(rec.Held)-positions(rec.SetAside), 0)
	d.r.backlog.SetAside += positions(rec.SetAside)
	d.r.mu.Unlock()
	return nil
}
