package recovery

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// recordEvery is how far coverage may lag behind the answers while a window is
// worked on: what was not recorded when the host dies is sent again.
const recordEvery = 5 * time.Second

// recordTimeout limits the final store call of a delivery.
const recordTimeout = 30 * time.Second

// finish records the last receipts. Positions without a row are recorded too, unless
// the sink tracks its own coverage and must confirm them.
func (d *delivery) finish(ctx context.Context) error {
	got := d.takeAnswers()
	for _, l := range d.legs {
		if !d.r.cfg.OwnCoverage {
			got.hold(l.w.Stream, l.bare())
		}
	}
	return d.cover(ctx, got)
}

// record adds the receipts since the last call to the lane's coverage.
func (d *delivery) record(ctx context.Context) error { return d.cover(ctx, d.takeAnswers()) }

func (d *delivery) takeAnswers() answers {
	d.recordedAt = time.Now()
	got := d.ses.takeAnswers()
	holds := func(l *leg) bool { return len(got.of(l.w.Stream).held.Held()) > 0 }
	if slices.ContainsFunc(d.legs, holds) && d.ses.takeConfirmed() {
		d.tookRecords = true
	}
	return got
}

// cover records what the lane has of the legs, and what is set aside.
func (d *delivery) cover(ctx context.Context, got answers) error {
	var records []sdk.CoverageRecord
	for _, l := range d.legs {
		a := got.of(l.w.Stream)
		records = append(records, sdk.CoverageRecord{Stream: l.w.Stream, Held: a.held.Without(l.passed).Held(), SetAside: a.aside.Held()})
	}
	if err := d.r.record(ctx, records...); err != nil {
		return err
	}
	for i, l := range d.legs {
		l.refused = append(l.refused, records[i].SetAside...)
		for _, c := range slices.Concat(records[i].Held, records[i].SetAside) {
			l.covered.AddHeld(c)
		}
	}
	return nil
}

// record adds to the lane's coverage.
func (r *Worker) record(ctx context.Context, records ...sdk.CoverageRecord) error {
	records = slices.DeleteFunc(slices.Clone(records), func(c sdk.CoverageRecord) bool { return len(c.Held)+len(c.SetAside) == 0 })
	if len(records) == 0 {
		return nil
	}
	faultpoint.Hit("recover-cover")
	if err := r.cfg.Store.Record(ctx, r.cfg.Lane, records); err != nil {
		return err
	}
	r.countRebuilt(records)
	return nil
}

// countRebuilt keeps the backlog current between two counts.
func (r *Worker) countRebuilt(records []sdk.CoverageRecord) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range records {
		r.backlog.Rebuilt += positions(c.Held)
		r.backlog.SetAside += positions(c.SetAside)
		r.backlog.Positions = max(r.backlog.Positions-positions(c.Held)-positions(c.SetAside), 0)
	}
}
