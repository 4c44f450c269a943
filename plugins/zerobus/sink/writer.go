package sink

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"golang.org/x/sync/semaphore"

	"github.com/twg-io/twg/plugins/zerobus/ingest"
	"github.com/twg-io/twg/plugins/zerobus/workspace"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// writer is a session.
type writer struct {
	*sinkkit.Shell
	set     *settings
	tables  map[string]*target // by contract; "" without one
	refused *target            // nil without refused_table
	streams []*ingest.Stream
	held    *semaphore.Weighted // bytes of unanswered batches
	closed  atomic.Bool
	life    context.Context
	end     context.CancelFunc

	refusals, warnedAt atomic.Int64 // for the log
}

func openWriter(ctx context.Context, set *settings, ses sdk.Session) (*writer, error) {
	w := &writer{set: set, tables: map[string]*target{}, held: semaphore.NewWeighted(set.maxHeld())}
	if err := w.openTargets(ctx); err != nil {
		for _, s := range w.streams {
			s.Discard()
		}
		return nil, err
	}
	w.start(ses)
	return w, nil
}

func (w *writer) openTargets(ctx context.Context) error {
	cfg, err := w.set.workspaceConfig()
	if err != nil {
		return err
	}
	ws := workspace.New(cfg)
	for _, t := range w.set.targets() {
		err := t.open(ctx, w.set, ws, cfg.Network)
		if w.add(t); err != nil {
			return sdk.Errorf(sdk.KindOf(err), "open table "+t.name, "%w", err)
		}
	}
	return nil
}

func (w *writer) add(t *target) {
	if w.streams = append(w.streams, t.streams...); t.keepsRefused() {
		w.refused = t
	} else {
		w.tables[t.contract.Name] = t
	}
}

func (w *writer) start(ses sdk.Session) {
	w.life, w.end = context.WithCancel(context.Background())
	w.Shell = sinkkit.NewShell(ses, w.end)
	var workers []func(context.Context) error
	for _, s := range w.streams {
		workers = append(workers, s.Run)
	}
	w.Run(workers...)
}

// hold waits until n more bytes may be unanswered, or the session ends.
func (w *writer) hold(ctx context.Context, n int64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(w.life, cancel)()
	err := w.held.Acquire(ctx, n)
	return cmp.Or(w.Err(), err)
}

func (w *writer) Write(ctx context.Context, b *sdk.Batch) error {
	if w.closed.Load() {
		return sinkkit.ErrClosed
	}
	err := w.write(ctx, b)
	if err != nil {
		w.End(err)
		<-w.Done() // a stream may be reading the batch, which dies with this error
	}
	return cmp.Or(w.Err(), err)
}

func (w *writer) write(ctx context.Context, b *sdk.Batch) error {
	if (b.Typed != nil) != (w.set.Rows == contractRows) {
		return sdk.Errorf(sdk.KindFatal, fmt.Sprintf("write batch %d", b.Seq), "its shape does not fit rows = %q", w.set.Rows)
	}
	parts, err := sinkkit.Split(w.Session(), b)
	if err != nil || len(parts) == 0 {
		return err
	}
	j := newJob(w, b, parts)
	if err := w.hold(ctx, j.weight); err != nil {
		return err
	}
	return newPacker(j).pack(ctx)
}

// Close waits for every answer before it closes any stream, because the last record
// may yet need the one to refused_table.
func (w *writer) Close(ctx context.Context) error {
	defer w.end()
	if !w.closed.Swap(true) && w.hold(ctx, w.set.maxHeld()) == nil {
		for _, s := range w.streams {
			s.Finish()
		}
	}
	err := w.Finish(ctx)
	<-w.Done() // an aborted stream waits for nothing
	return err
}
