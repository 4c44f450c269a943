package recovery

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// sendMissing sends the part of a replayed batch that is missing.
func (d *delivery) sendMissing(ctx context.Context, b *sdk.Batch) error {
	// Each claim gets something done, however short its time is.
	if d.begun && time.Now().After(d.deadline) || d.r.stopping() {
		return errOutOfTime
	}
	faultpoint.Hit("replayed")
	if b.Frame.Len() == 0 {
		return nil // positions without a record: read, and nothing to send
	}
	d.r.yield(ctx, b.Frame.NumRecords())
	if err := d.awaitRoom(ctx, weight(b)); err != nil {
		return err
	}
	out, err := d.missingParts(b)
	if err != nil || len(out) == 0 {
		return err
	}
	send := d.send
	if send == nil {
		send = d.sendParts
	}
	if err := send(ctx, b, out); err != nil {
		return err
	}
	if time.Since(d.recordedAt) < recordEvery {
		return nil
	}
	return d.record(ctx)
}

// awaitRoom waits until a batch fits in the budget. Refused batches count too: it
// resends them, and returns errRefused if that does not help.
func (d *delivery) awaitRoom(ctx context.Context, bytes int64) error {
	most := max(d.r.cfg.Budget-bytes, 0)
	all, refused := d.ses.inMemory()
	if all <= most {
		return nil
	}
	if refused == 0 {
		if err := d.ses.awaitReceipts(ctx, most); err != nil {
			return err
		}
		if all, refused = d.ses.inMemory(); all <= most || refused == 0 {
			return nil
		}
	}
	return d.drain(ctx)
}

// missingParts returns one part for each hole that b fills.
func (d *delivery) missingParts(b *sdk.Batch) (out []*part, err error) {
	for _, s := range b.Spans {
		l, err := d.legOf(s)
		if err != nil {
			return nil, err
		}
		l.rows += int64(b.Frame.NumRecords())
		for _, i := range without(within(l.todo, s.From, s.Next), &l.sent) {
			out = append(out, newPart(d.span(l, i), rowsOf(b.Frame, i)))
		}
	}
	return out, nil
}

func (d *delivery) span(l *leg, i coverage.Interval) sdk.Span {
	return sdk.Span{Stream: l.w.Stream, From: i.From, Next: i.Next, Run: d.r.run}
}

func (d *delivery) sendParts(ctx context.Context, b *sdk.Batch, parts []*part) error {
	if err := shareFrame(b, parts); err != nil {
		return err
	}
	for _, p := range parts {
		if err := d.sendPart(ctx, p); err != nil {
			return err
		}
	}
	return nil
}

func (d *delivery) sendPart(ctx context.Context, p *part) error {
	if len(d.legs) > 1 && !d.r.cfg.SinkInFiles {
		if err := d.ses.awaitFewer(ctx, groupBatches); err != nil {
			return err
		}
	}
	d.begun = true
	d.byStream[p.span.Stream].sent.AddHeld(coverage.Interval{From: p.span.From, Next: p.span.Next})
	return d.ses.send(ctx, p)
}

// sendEmptySpans sends the positions that were read but have no row, so that the
// sink can add them to its coverage.
func (d *delivery) sendEmptySpans(ctx context.Context) error {
	for _, l := range d.legs {
		for _, i := range l.bare() {
			if err := d.sendSpan(ctx, l, i); err != nil {
				return err
			}
		}
	}
	return nil
}

// sendSpan sends positions without rows.
func (d *delivery) sendSpan(ctx context.Context, l *leg, i coverage.Interval) error {
	p := newPart(d.span(l, i), sdk.RowRange{})
	p.frame = &sharedFrame{refs: 1}
	return d.sendPart(ctx, p)
}

// drain waits for all receipts and resends refused batches. It returns errRefused if
// it has to give up on any.
func (d *delivery) drain(ctx context.Context) error {
	for attempt := 1; ; attempt++ {
		if err := d.ses.awaitReceipts(ctx, 0); err != nil {
			return err
		}
		refused := d.ses.takeRefused()
		if len(refused) == 0 {
			return nil
		}
		if attempt >= d.attempts || slices.ContainsFunc(refused, func(p *part) bool { return d.r.blocked(p.span.Stream) }) {
			return fmt.Errorf("%w: %s", errRefused, refused[0].reason)
		}
		if !sinksession.PauseOrStop(ctx, d.r.cfg.Stop, backoff.Delay(attempt)) {
			return cmp.Or(context.Cause(ctx), errOutOfTime)
		}
		for _, b := range refused {
			if err := d.ses.send(ctx, b); err != nil {
				return err
			}
		}
	}
}
