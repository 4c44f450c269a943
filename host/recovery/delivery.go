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

// delivery copies the holes of windows from raw to the sink, within one session.
type delivery struct {
	r          *Worker
	ses        *session
	legs       []*leg
	byStream   map[sdk.Stream]*leg
	known      []Known // a group's coverage, as read when it began
	deadline   time.Time
	attempts   int       // how often a refused batch is sent
	recordedAt time.Time // when coverage was last recorded

	// send, if set, is called instead of sendParts. It may return errInterrupted.
	send        func(ctx context.Context, b *sdk.Batch, parts []*part) error
	late        bool // a group ran out of time
	begun       bool // something was sent
	tookRecords bool // the sink confirmed a record, not just empty positions
}

// leg is one window of a delivery. No two are of the same stream.
type leg struct {
	w    *sdk.RecoveryWindow
	todo []coverage.Interval
	// read holds the positions that Replay has read, and sent those sent to the sink.
	read, sent coverage.Set
	rows       int64               // rows replayed
	refused    []coverage.Interval // permanently rejected
	covered    coverage.Set        // recorded as held or set aside
	// For an in-order sink: where the next span begins, and the gaps that it was told to
	// skip.
	at     int64
	passed []coverage.Interval
}

func (r *Worker) newDelivery(deadline time.Time) *delivery {
	return &delivery{r: r, byStream: map[sdk.Stream]*leg{}, deadline: deadline, attempts: r.cfg.Attempts, recordedAt: time.Now()}
}

func (d *delivery) add(w *sdk.RecoveryWindow, todo []coverage.Interval) *leg {
	l := &leg{w: w, todo: todo}
	d.legs, d.byStream[w.Stream] = append(d.legs, l), l
	return l
}

// run delivers the legs and records the receipts, even if the session fails part way:
// confirmed rows are in the sink regardless. At the deadline it waits for the
// batches in flight and stops.
func (d *delivery) run(ctx context.Context) error {
	r, w := d.r, d.legs[0].w
	ses, err := r.session(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", errNoSession, err)
	}
	r.delivering <- struct{}{}
	defer func() { <-r.delivering }()
	r.run++
	ses.takeAnswers() // discard leftovers from an abandoned window
	d.ses = ses
	replayErr := d.replay(ctx)
	r.noteSpread(d.legs)
	limit := recordTimeout
	if ctx.Err() != nil { // shutting down
		limit = sinksession.CloseTimeout
	}
	recording, cancel := context.WithTimeout(grace.Detach(ctx), limit)
	defer cancel()
	err = d.finish(recording)
	switch {
	case errors.Is(replayErr, errRefused) && len(d.legs) == 1:
		r.log.Warn("the secondary is refusing rebuilt records for now; the rest of the window waits", "stream", w.Stream.String(), "from", w.From, "next", w.Next,
			"attempts", d.attempts, "error", replayErr)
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

// replay reads the holes from raw, writes them, and waits for the answers.
func (d *delivery) replay(ctx context.Context) error {
	ctx, end := d.untilSilent(ctx)
	defer end()
	cutShort := d.readAll(ctx)
	if cutShort != nil && !errors.Is(cutShort, errOutOfTime) && !errors.Is(cutShort, errRefused) {
		if len(d.legs) > 1 && !d.ses.dead() && ctx.Err() == nil { // raw has failed, and what was sent is good
			_ = d.ses.awaitReceipts(ctx, 0)
		}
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
