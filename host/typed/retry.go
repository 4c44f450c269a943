package typed

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

const (
	retryAttempts = 5
	// schemaTime is enough for a schema that does not exist to be given up.
	schemaTime = 2 * time.Minute
	closeTime  = 5 * time.Second
)

// Keeper is a sink with the capability KeepsRefused.
type Keeper interface {
	sdk.Sink
	sdk.RefusedLister
}

// Retry puts the refused records that match q through the contracts again, in a
// session like ses. Counts tells what became of them, also after an error.
func (t *Tables) Retry(ctx context.Context, sink Keeper, ses sdk.Session, q sdk.RefusedQuery) error {
	life, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	r := &retry{tables: t, news: make(chan struct{}, 1)}
	ses.Report, ses.Flushed, ses.Fail = r.receipt, r.flushed, fail
	var err error
	if r.w, err = t.Wrap(sink, Use{Path: Retry}).Open(life, ses); err != nil {
		return err
	}
	defer r.close(ctx)
	if err = r.all(life, sink, q); err != nil && life.Err() != nil {
		return context.Cause(life)
	}
	return err
}

// retry sends one batch at a time.
type retry struct {
	tables *Tables
	w      sdk.Writer
	seq    uint64
	pile   pile
	news   chan struct{}

	mu       sync.Mutex
	outcomes []sdk.Outcome // of batch seq
	stable   uint64
}

func (r *retry) all(ctx context.Context, sink Keeper, q sdk.RefusedQuery) error {
	err := sink.ListRefused(ctx, q, func(record *sdk.RefusedRecord) error {
		if full := r.pile.add(record); full {
			return r.deliver(ctx)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return r.deliver(ctx)
}

// deliver empties the pile.
func (r *retry) deliver(ctx context.Context) error {
	for attempt := 1; len(r.pile.records) > 0; attempt++ {
		failed, err := r.exchange(ctx)
		if err != nil {
			return err
		}
		r.pile.keepOnly(failed)
		if len(failed) > 0 && !r.pause(ctx, attempt, failed[0].Stream) {
			return fmt.Errorf("the records of %s were not taken: %s", failed[0].Stream, failed[0].Reason)
		}
	}
	return nil
}

// pause reports whether another attempt is worth it.
func (r *retry) pause(ctx context.Context, attempt int, s sdk.Stream) bool {
	wait, ready := 100*time.Millisecond<<min(attempt, retryAttempts), (<-chan struct{})(nil)
	if f := r.tables.Waiting(s); f != nil {
		r.tables.totals.log.Info(f.Error(), "stream", s.String())
		wait, ready = schemaTime, f.Done()
	}
	select {
	case <-ready:
		return true
	case <-time.After(wait):
		return ready == nil && attempt < retryAttempts
	case <-ctx.Done():
		return false
	}
}

// exchange sends the pile and returns the outcomes of what was not taken.
func (r *retry) exchange(ctx context.Context) ([]sdk.Outcome, error) {
	b, err := r.pile.batch()
	if err != nil {
		return nil, err
	}
	r.seq++
	b.Seq = r.seq
	if err = r.w.Write(ctx, b); err == nil {
		err = r.w.(sdk.Flusher).Flush(ctx, b.Seq)
	}
	for err == nil {
		if failed, ok := r.take(b); ok {
			return failed, nil
		}
		select {
		case <-r.news:
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return nil, err
}

// take succeeds once the outcomes of b are final.
func (r *retry) take(b *sdk.Batch) (failed []sdk.Outcome, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.outcomes) < len(b.Spans) || r.tables.cfg.Caps.FlushesLater() && r.stable < b.Seq {
		return nil, false
	}
	failed, r.outcomes = slices.DeleteFunc(r.outcomes, taken), nil
	return failed, true
}

func (r *retry) receipt(x sdk.Receipt) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.outcomes = append(r.outcomes, x.Outcomes...)
	signal(r.news)
}

func (r *retry) flushed(seq uint64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stable = seq
	signal(r.news)
}

func (r *retry) close(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, closeTime)
	defer cancel()
	_ = r.w.Close(ctx) // the receipts have said all that matters
}
