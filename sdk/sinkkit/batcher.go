package sinkkit

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// Batcher is the sdk.Writer of a sink that commits transactions. It checks batches
// and queues them for its workers. A stream keeps to one worker, so its spans are
// written in order. Up to twice Limits.Bytes, by Weight, are in memory for each worker.
type Batcher struct {
	*Shell
	limits   Limits
	checks   []Check
	queues   []*Queue
	workerOf map[sdk.Stream]int
	working  int                       // how many queues have a worker
	growth   *growth                   // nil unless RunUpTo started them
	family   func(topic string) string // nil: streams are not grouped
}

// Worker drains its queue and answers every job. An error fails the session.
type Worker func(context.Context, *Queue) error

// NewBatcher returns a session that is ready for Run.
func NewBatcher(ses sdk.Session, limits Limits, checks ...Check) *Batcher {
	w := &Batcher{limits: limits.in(ses), checks: checks, workerOf: map[sdk.Stream]int{}}
	w.Shell = NewShell(ses, w.closeQueues)
	return w
}

// Run starts one worker or more. Call it once, before Open returns.
func (w *Batcher) Run(workers ...Worker) {
	var run []func(context.Context) error
	for _, work := range workers {
		q := newQueue(w.limits)
		w.queues = append(w.queues, q)
		run = append(run, func(ctx context.Context) error { return work(ctx, q) })
	}
	w.working = len(workers)
	w.Shell.Run(run...)
}

// Write implements sdk.Writer. It keeps b until its last span is answered.
func (w *Batcher) Write(ctx context.Context, b *sdk.Batch) error {
	parts, err := Split(w.ses, b, w.checks...)
	if err != nil {
		return fmt.Errorf("write batch %d: %w", b.Seq, err)
	}
	size := Weight(b)
	for i, share := range w.shareOut(ctx, parts) {
		if len(share) == 0 {
			continue
		}
		if err := w.queues[i].push(ctx, newJob(share, size*int64(len(share))/int64(len(parts)))); err != nil {
			return cmp.Or(w.Err(), err)
		}
	}
	return nil
}

// shareOut groups parts by worker.
func (w *Batcher) shareOut(ctx context.Context, parts []*Part) [][]*Part {
	if len(w.queues) == 1 {
		return [][]*Part{parts}
	}
	shares := make([][]*Part, len(w.queues))
	for _, p := range parts {
		i := w.workerFor(ctx, p.Span.Stream)
		shares[i] = append(shares[i], p)
	}
	return shares
}

// Close implements sdk.Writer.
func (w *Batcher) Close(ctx context.Context) error {
	if ctx.Err() == nil {
		w.closeQueues()
	}
	return w.Finish(ctx)
}

func (w *Batcher) closeQueues() {
	for _, q := range w.queues {
		q.close()
	}
}
