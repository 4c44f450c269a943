package sink

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/sdk"
)

// seal is the sealer: it makes commits of full files until the session ends.
func (w *writer) seal(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-w.wake:
		case <-w.timer.C:
			w.detachDue()
		}
		for f := w.take(); f != nil; f = w.take() {
			rb, err := w.commit(ctx, f)
			f.body.Discard()
			if err := w.judge(err); err != nil {
				return err
			}
			w.settle(f, rb)
			w.upkeep.committed()
		}
		if w.finished() {
			return nil
		}
	}
}

// detachDue seals the open file if its time has come.
func (w *writer) detachDue() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer.Due() {
		w.detach()
	}
}

// take takes the next full file and makes room for another.
func (w *writer) take() *file {
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.queue) == 0 || w.Over() {
		return nil
	}
	w.sealing = w.queue[0]
	w.queue = w.queue[1:]
	close(w.moved)
	w.moved = make(chan struct{})
	return w.sealing
}

func (w *writer) finished() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.closing && len(w.queue) == 0
}

// commit completes f and appends it to the log.
func (w *writer) commit(ctx context.Context, f *file) (*dirlog.Rollback, error) {
	foot := f.footer(w.log)
	if len(foot.Spans)+len(foot.Cursors) == 0 {
		return w.log.Settle(ctx, f.claimList())
	}
	return f.body.Commit(ctx, foot, f.claimList())
}

// settle answers f's batches. If f was rolled back, what came after it is
// too: it may have left out rows that f was to hold.
func (w *writer) settle(f *file, rb *dirlog.Rollback) {
	w.mu.Lock()
	w.sealing = nil
	var after []*file
	if rb != nil {
		after = w.drop()
	}
	w.mu.Unlock()
	faultpoint.Hit("receipt")
	for _, b := range f.batches {
		w.report(b, rb)
	}
	for _, f := range after {
		for _, b := range f.batches {
			w.report(b, &dirlog.Rollback{})
		}
	}
}

// report answers a batch.
func (w *writer) report(b batch, rb *dirlog.Rollback) {
	outcomes := make([]sdk.Outcome, len(b.spans))
	for i, s := range b.spans {
		o := sdk.Outcome{Stream: s.Stream, Run: s.Run, From: s.From, Next: s.Next, Kind: sdk.Durable}
		if rb != nil {
			o.Kind, o.Reason = sdk.Retryable, "its file was rolled back: another span of it was fenced, or other commits hold part of it"
			if reason, fenced := rb.Fenced[dirlog.Claim{Stream: s.Stream, Epoch: s.Epoch}]; fenced {
				o.Kind, o.Reason = sdk.Fenced, reason
			}
		}
		outcomes[i] = o
	}
	w.Report(b.seq, outcomes)
}
