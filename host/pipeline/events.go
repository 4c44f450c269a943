package pipeline

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
)

// events is the sdk.Events of one source. Its methods run on the source's
// goroutines and route each event to its owner on the loop.
type events struct {
	p   *Pipeline
	src *source

	prepare sync.Mutex // guards ids
	ids     recordid.Hasher
}

// post runs f on the loop, unless the source has been replaced by then.
func (e *events) post(f func()) {
	e.p.box.post(func() {
		if e.p.in.current() == e.src {
			f()
		}
	})
}

func (e *events) Limits() sdk.Limits {
	l := e.p.cfg.Limits
	l.DropsCursors = e.p.store == nil
	return l
}

func (e *events) WaitCredit(ctx context.Context) (int64, error) {
	return e.src.credit.wait(ctx, e.src.life)
}

// Batch validates the batch and computes its ids here, to keep that work off the
// loop, which all streams share.
func (e *events) Batch(_ context.Context, b *sdk.Batch) error {
	if e.src.life.Err() != nil {
		b.Release()
		return nil // an error would end the session, and the source could not close in order
	}
	e.src.credit.add(-b.Bytes())
	it, err := e.prepareItem(b)
	if err != nil {
		b.Release()
		e.src.fail(err)
		return err
	}
	e.p.box.post(func() { e.p.onBatch(e.src, it) })
	return nil
}

func (e *events) prepareItem(b *sdk.Batch) (*item, error) {
	e.prepare.Lock()
	defer e.prepare.Unlock()
	return newItem(b, &e.ids, e.p.cfg.Limits.MaxRecordBytes)
}

func (e *events) Assigned(_ context.Context, as []sdk.Assignment) error {
	e.post(func() { e.p.assigned.add(e.src, as) })
	return nil
}

// Revoking waits until the loop has dropped the runs.
func (e *events) Revoking(ctx context.Context, runs []uint64, deadline time.Time) error {
	done := make(chan struct{})
	e.post(func() { e.p.assigned.beginRevoke(e.src, runs, deadline, done) })
	timer := time.NewTimer(time.Until(deadline) + time.Second)
	defer timer.Stop()
	select {
	case <-done:
		return nil
	case <-timer.C: // the source was replaced, so the loop will not answer
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-e.src.life.Done():
		return nil
	}
}

func (e *events) Lost(runs []uint64) { e.post(func() { e.p.assigned.dropLost(runs) }) }

func (e *events) Withdrawn(streams []sdk.Stream) {
	e.post(func() { e.p.assigned.dropWithdrawn(streams) })
}

func (e *events) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	return offsetstore.Recall(ctx, e.p.store, suffixes)
}

func (e *events) Gap(g sdk.Gap) { e.post(func() { e.p.assigned.handleGap(g) }) }

func (e *events) Lag(lags []sdk.Lag) { e.post(func() { e.p.assigned.noteEnds(lags) }) }

func (e *events) Topics(list []sdk.Topic) {
	e.post(func() {
		e.p.in.topics.update(list)
		e.p.assigned.past.noteTopics(list)
	})
}

func (e *events) Ended(runs []uint64) { e.post(func() { e.p.assigned.markEnded(runs) }) }

func (e *events) Fail(err error) { e.src.fail(err) }
