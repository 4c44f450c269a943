package recovery

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// delivery copies the holes of one window from raw to the sink, within one session.
type delivery struct {
	r        *Worker
	ses      *session
	w        *sdk.RecoveryWindow
	todo     []coverage.Interval
	deadline time.Time
	// read holds the positions that Replay has read, and sent those sent to the sink.
	read, sent coverage.Set
	rows       int64 // rows replayed
	// refused holds the permanently rejected positions. recordedAt is when coverage was
	// last recorded.
	refused    []coverage.Interval
	recordedAt time.Time
	// For an in-order sink: where the next span begins, and the gaps that it was told to
	// skip.
	at     int64
	passed []coverage.Interval

	// send, if set, is called instead of sendParts. It may return errInterrupted.
	send        func(ctx context.Context, b *sdk.Batch, parts []*part) error
	covered     coverage.Set // recorded as held or set aside
	tookRecords bool         // the sink confirmed a record, not just empty positions
}

func (r *Worker) newDelivery(w *sdk.RecoveryWindow, deadline time.Time) *delivery {
	return &delivery{r: r, w: w, deadline: deadline, recordedAt: time.Now()}
}

// run delivers todo and records the receipts, even if the session fails part way:
// confirmed rows are in the sink regardless. At the deadline it waits for the
// batches in flight and stops.
func (d *delivery) run(ctx context.Context, todo []coverage.Interval) error {
	r, w := d.r, d.w
	ses, err := r.session(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoSession, err)
	}
	r.run++
	ses.takeCoverage() // discard leftovers from an abandoned window
	d.ses = ses
	replayErr := d.replay(ctx, todo)
	r.noteSpread(w.Stream, positions(d.read.Held()), d.rows)
	limit := recordTimeout
	if ctx.Err() != nil { // shutting down
		limit = sinksession.CloseTimeout
	}
	recording, cancel := context.WithTimeout(grace.Detach(ctx), limit)
	defer cancel()
	err = d.finish(recording)
	switch {
	case errors.Is(replayErr, errRefused):
		r.log.Warn("the secondary is refusing rebuilt records for now; the rest of the window waits", "stream", w.Stream.String(), "from", w.From, "next", w.Next,
			"attempts", r.cfg.Attempts)
	case replayErr != nil && !errors.Is(replayErr, errOutOfTime) && !errors.Is(replayErr, errInterrupted):
		return errors.Join(replayErr, err)
	}
	if err != nil {
		return err
	}
	return replayErr
}

// sessionDied reports whether the delivery failed because its session broke.
func (d *delivery) sessionDied(ctx context.Context, err error) bool {
	return d.ses != nil && d.ses.dead() && ctx.Err() == nil && sdk.KindOf(err) == sdk.KindRetryable
}

// minAnswerTime is the least time a secondary gets to answer after the window's
// deadline. After that the lease is no longer renewed, or a hung sink would keep the
// window from every other host.
const minAnswerTime = time.Minute

// replay reads the holes from raw, writes them, and waits for the answers.
func (d *delivery) replay(ctx context.Context, todo []coverage.Interval) error {
	ctx, cancel := context.WithDeadlineCause(ctx, d.deadline.Add(max(d.r.cfg.WindowDuration, minAnswerTime)), errNoAnswer)
	defer cancel()
	cutShort := d.readAll(ctx, todo)
	if cutShort != nil && !errors.Is(cutShort, errOutOfTime) && !errors.Is(cutShort, errRefused) {
		return cutShort
	}
	if d.r.cfg.OwnCoverage {
		if err := d.sendEmptySpans(ctx); err != nil {
			return err
		}
	}
	if err := d.drain(ctx); err != nil {
		return err
	}
	return cutShort
}

func (d *delivery) readAll(ctx context.Context, todo []coverage.Interval) error {
	if d.r.cfg.InOrder != nil {
		return d.readInOrder(ctx, todo)
	}
	for _, v := range groupNearby(todo) {
		d.todo = v
		hull := sdk.Window{Stream: d.w.Stream, From: v[0].From, Next: v[len(v)-1].Next}
		read, err := d.r.cfg.Raw.Replay(ctx, hull, func(b *sdk.Batch) error { return d.sendMissing(ctx, b) })
		if err != nil {
			return err
		}
		d.noteRead(read)
	}
	return nil
}

// maxReplayGap is the largest gap, in positions, between two holes that share a
// Replay.
const maxReplayGap = 1024

// groupNearby groups holes that are near each other: one Replay each.
func groupNearby(todo []coverage.Interval) (out [][]coverage.Interval) {
	for _, i := range todo {
		if n := len(out) - 1; n >= 0 && i.From-out[n][len(out[n])-1].Next <= maxReplayGap {
			out[n] = append(out[n], i)
			continue
		}
		out = append(out, []coverage.Interval{i})
	}
	return out
}

// noteRead notes the spans that Replay read, including positions without a row.
func (d *delivery) noteRead(spans []sdk.Span) {
	for _, s := range spans {
		if s.Stream != d.w.Stream {
			continue
		}
		for _, i := range within(d.todo, s.From, s.Next) {
			d.read.AddHeld(i)
		}
	}
}
