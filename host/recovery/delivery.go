package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// delivery is the work on one window.
type delivery struct {
	r        *Worker
	ses      *session
	w        *sdk.RecoveryWindow
	find     *search
	todo     []coverage.Interval
	deadline time.Time
	// read is what Replay says it read; sent what batches went out for.
	read, sent coverage.Set
	rows       int64 // of what was replayed
	// refused is what the sink has refused for good; recorded is when its answers
	// were recorded last.
	refused  []coverage.Interval
	recorded time.Time
	// Of a sink that takes streams in order: where the next span begins, and what
	// it was led over although raw does not hold it.
	at     int64
	passed []coverage.Interval
}

func (r *Worker) newDelivery(w *sdk.RecoveryWindow, f *search, deadline time.Time) *delivery {
	f.sent = 0
	return &delivery{r: r, w: w, find: f, deadline: deadline, recorded: time.Now()}
}

// recordEvery is how far coverage may lag behind the answers while a window is
// worked on: what was not recorded when the host dies is sent again.
const recordEvery = 5 * time.Second

// replay reads the holes from raw, writes them, and waits for the answers.
func (d *delivery) replay(ctx context.Context, todo []coverage.Interval) error {
	ctx, cancel := context.WithDeadlineCause(ctx, d.deadline.Add(max(d.r.cfg.WindowDuration, answerTime)), errSilent)
	defer cancel()
	late := d.readAll(ctx, todo)
	if late != nil && !errors.Is(late, errOutOfTime) && !errors.Is(late, errRefused) {
		return late
	}
	if d.r.cfg.OwnCoverage {
		if err := d.sendBare(ctx); err != nil {
			return err
		}
	}
	left, err := d.settle(ctx)
	if err == nil && left > 0 {
		err = errRefused
	}
	if err != nil {
		return err
	}
	return late
}

func (d *delivery) readAll(ctx context.Context, todo []coverage.Interval) error {
	if d.r.cfg.InOrder != nil {
		return d.readInOrder(ctx, todo)
	}
	for _, v := range d.r.batchesOf(todo) {
		d.todo = v
		hull := sdk.Window{Stream: d.w.Stream, From: v[0].From, Next: v[len(v)-1].Next}
		read, err := d.r.cfg.Raw.Replay(ctx, hull, func(b *sdk.Batch) error { return d.batch(ctx, b) })
		if err != nil {
			return err
		}
		d.noteRead(read)
	}
	return nil
}

// batch sends the part of a replayed batch that is missing.
func (d *delivery) batch(ctx context.Context, b *sdk.Batch) error {
	// Each claim gets something done, however short its time is.
	if len(d.sent.Held()) > 0 && time.Now().After(d.deadline) || d.r.stopping() {
		return errOutOfTime
	}
	faultpoint.Hit("replayed")
	if b.Frame.Len() == 0 {
		return nil // positions without a record: read, and nothing to send
	}
	d.rows += int64(b.Frame.NumRecords())
	d.r.yield(ctx, b.Frame.NumRecords())
	if err := d.room(ctx, weight(b)); err != nil {
		return err
	}
	out, err := d.wanted(b)
	if err != nil || len(out) == 0 {
		return err
	}
	if err := keep(b, out); err != nil {
		return err
	}
	for _, s := range out {
		if err := d.group(ctx, s); err != nil {
			return err
		}
		d.sent.AddHeld(coverage.Interval{From: s.span.From, Next: s.span.Next})
		if err := d.ses.send(ctx, s); err != nil {
			return err
		}
	}
	if time.Since(d.recorded) < recordEvery {
		return nil
	}
	return d.record(ctx)
}

// room waits until the budget has room for a batch. What was refused takes room
// as well: it is sent again, and the window is given up for now if that does not
// help.
func (d *delivery) room(ctx context.Context, bytes int64) error {
	most := max(d.r.cfg.Budget-bytes, 0)
	all, refused := d.ses.inMemory()
	if all <= most {
		return nil
	}
	if refused == 0 {
		if err := d.ses.settle(ctx, most); err != nil {
			return err
		}
		if all, refused = d.ses.inMemory(); all <= most || refused == 0 {
			return nil
		}
	}
	left, err := d.settle(ctx)
	if err == nil && left > 0 {
		return errRefused
	}
	return err
}

// wanted are the parts of b that are missing, a batch each.
func (d *delivery) wanted(b *sdk.Batch) (out []*sent, err error) {
	for _, s := range b.Spans {
		if s.Stream != d.w.Stream {
			return nil, sdk.Errorf(sdk.KindFatal, "replay", "raw sent %s for a window of %s", s.Stream, d.w.Stream)
		}
		for _, i := range within(d.todo, s.From, s.Next) {
			out = append(out, d.pieces(b.Frame, s.Stream, i)...)
		}
	}
	return out, nil
}

// pieces are the records of v that are in i, in batches that a group has room for.
func (d *delivery) pieces(v frame.View, s sdk.Stream, i coverage.Interval) (out []*sent) {
	most := d.find.most
	for all := rowsOf(v, s, i); ; {
		rows, next := all, i.Next
		if most > 0 && all.To-all.From > most {
			rows.To = all.From + most
			next = v.Position(rows.To)
		}
		span := sdk.Span{Stream: s, From: i.From, Next: next, Run: d.r.run}
		x := &sent{span: span, batch: &sdk.Batch{Rows: []sdk.RowRange{rows}, Spans: []sdk.Span{span}}}
		if rows.From >= rows.To {
			x.batch.Rows = []sdk.RowRange{}
		}
		out = append(out, x)
		if next == i.Next {
			return out
		}
		most = d.find.after(most, v.Position(rows.To-1))
		all.From, i.From = rows.To, next
	}
}

// keep gives the batches b's frame, which is taken over if b allows that, and
// else copied: it dies when Replay goes on, and receipts come later.
func keep(b *sdk.Batch, out []*sent) error {
	v, ids, k := b.Frame, b.IDs, &kept{refs: len(out), free: b.Free}
	b.Free = nil
	if k.free == nil {
		var err error
		if v, err = frame.Open(slices.Clone(b.Frame.Bytes())); err != nil {
			return fmt.Errorf("copy a replayed frame: %w", err)
		}
		ids = slices.Clone(b.IDs)
	}
	for _, s := range out {
		s.batch.Frame, s.batch.IDs, s.frame = v, ids, k
	}
	return nil
}

// within is the part of ascending intervals in [from, next).
func within(in []coverage.Interval, from, next int64) (out []coverage.Interval) {
	for _, i := range in {
		if i = (coverage.Interval{From: max(i.From, from), Next: min(i.Next, next)}); !i.Empty() {
			out = append(out, i)
		}
	}
	return out
}

// rowsOf are the rows of v with positions in i: v has one stream, ascending.
func rowsOf(v frame.View, s sdk.Stream, i coverage.Interval) sdk.RowRange {
	at := func(p int64) int {
		return sort.Search(v.NumRecords(), func(k int) bool { return v.Position(k) >= p })
	}
	return sdk.RowRange{From: at(i.From), To: at(i.Next)}
}

// noteRead takes what Replay says: also positions that have no row.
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

// sendBare sends the spans of what was read and has no row, so that the sink
// notes them as well.
func (d *delivery) sendBare(ctx context.Context) error {
	for _, i := range d.read.Held() {
		for _, n := range d.sent.Missing(i) {
			if err := d.sendSpan(ctx, n); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendSpan sends positions without rows.
func (d *delivery) sendSpan(ctx context.Context, i coverage.Interval) error {
	span := sdk.Span{Stream: d.w.Stream, From: i.From, Next: i.Next, Run: d.r.run}
	d.sent.AddHeld(i)
	return d.ses.send(ctx, &sent{span: span, frame: &kept{refs: 1}, batch: &sdk.Batch{Rows: []sdk.RowRange{}, Spans: []sdk.Span{span}}})
}

// settle waits for all receipts, and sends what was refused again. It returns
// how many batches still are refused.
func (d *delivery) settle(ctx context.Context) (left int, err error) {
	for attempt := 1; ; attempt++ {
		if err := d.ses.settle(ctx, 0); err != nil {
			return 0, err
		}
		again := d.ses.takeRefused()
		if len(again) == 0 || attempt >= d.r.cfg.Attempts || d.r.blocked(d.w.Stream) {
			return len(again), nil
		}
		if !sinksession.Pause(ctx, backoff.Delay(attempt)) {
			return 0, context.Cause(ctx)
		}
		for _, b := range again {
			if err := d.ses.send(ctx, b); err != nil {
				return 0, err
			}
		}
	}
}

// finish records the last answers, and what was read and has no row, unless the
// sink wants to be told of that, too.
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

// record makes what was answered since the last call the lane's coverage, and more.
func (d *delivery) record(ctx context.Context, more ...coverage.Interval) error {
	d.recorded = time.Now()
	held, aside := d.ses.take()
	if len(held.Held()) > 0 && d.ses.tookRecords() {
		d.r.health.took()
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
		d.find.done.AddHeld(i)
	}
	d.r.mu.Lock()
	d.r.backlog.Rebuilt += positions(rec.Held)
	// Until it is looked at again, which may be hours later.
	d.r.backlog.Positions = max(d.r.backlog.Positions-positions(rec.Held)-positions(rec.SetAside), 0)
	d.r.backlog.SetAside += positions(rec.SetAside)
	d.r.mu.Unlock()
	return nil
}
