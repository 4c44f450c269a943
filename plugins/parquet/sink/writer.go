package sink

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// writer is a session. Write fills the open file, whose pages the codec
// compresses meanwhile; one goroutine, seal, makes
// commits of full files, in order. At most two files hold row groups at a
// time: the one that is being sealed, and either the open one or one that
// waits.
type writer struct {
	*sinkkit.Shell
	log       *dirlog.Log
	path      string
	tables    *tablelog.Writer // nil: raw
	newBody   func() body
	codec     *pages.Codec
	contracts []sdk.Contract
	upkeep    *upkeep
	// judge is told how each file ended, and decides whether an error is fatal.
	judge func(error) error

	wake chan struct{} // the sealer has something to do

	mu      sync.Mutex
	open    *file   // gets rows
	queue   []*file // full; at most one
	sealing *file
	timer   *sinkkit.Timer // of the open file
	moved   chan struct{}  // closed, and replaced, when files leave the queue
	closing bool           // no Write any more; the sealer ends once all is sealed
}

func newWriter(ctx context.Context, dir merge.Directory, set Settings, ses sdk.Session, judge func(error) error) (*writer, error) {
	opt, err := set.rawOptions()
	if err != nil {
		return nil, err
	}
	limits := sinkkit.Limits{Rows: int64(set.MaxFileRows), Bytes: int64(set.MaxFileBytes), Age: set.MaxFileAge}
	if set.typed() {
		limits.Grace = time.Second // the host decodes each batch on its way
	}
	w := &writer{
		log: dir.Log, path: set.Dir, newBody: rawBodies(dir.Log, opt), upkeep: newUpkeep(ctx, dir, set, opt), judge: judge,
		codec: opt.Codec, contracts: set.contracts,
		wake:  make(chan struct{}, 1),
		timer: sinkkit.NewTimer(ses, limits),
		moved: make(chan struct{}),
	}
	if set.typed() {
		w.tables = dir.Tables.NewWriter(set.contracts, set.naming(), opt)
		w.newBody = func() body { return typedBody{w.tables.Begin(), w.tables} }
		if err := w.tables.Prepare(ctx); err != nil {
			return nil, judge(err)
		}
	}
	w.Shell = sinkkit.NewShell(ses, w.release)
	w.Run(w.upkeep.beside(w.seal))
	return w, nil
}

// Write implements sdk.Writer. It copies what it needs of b, whose memory would
// otherwise be kept until the file is committed.
func (w *writer) Write(ctx context.Context, b *sdk.Batch) error {
	defer b.Release()
	if err := w.waitRoom(ctx); err != nil { // holds w.mu if there is room
		return err
	}
	err := w.accept(ctx, b)
	w.mu.Unlock()
	if err != nil {
		w.End(err)
		return fmt.Errorf("write batch %d to %s: %w", b.Seq, w.path, err)
	}
	return nil
}

// accept adds b to the open file, and hands that to the sealer if it is due.
func (w *writer) accept(ctx context.Context, b *sdk.Batch) error {
	if b.Typed != nil && b.Typed.Retry {
		return w.retry(ctx, b)
	}
	if w.open == nil {
		w.open = newFile(w.newBody())
	}
	if err := w.add(ctx, b); err != nil {
		w.drop() // before the sealer can take a file with half a batch
		return w.judge(err)
	}
	faultpoint.Hit("write")
	if rows, bytes := w.open.body.size(); w.timer.Add(b.Seq, rows, bytes) || w.open.crowded() {
		w.detach()
	}
	return nil
}

// waitRoom waits until no full file waits, and locks w.mu.
func (w *writer) waitRoom(ctx context.Context) error {
	for {
		w.mu.Lock()
		switch {
		case w.Err() != nil:
			defer w.mu.Unlock()
			return w.Err()
		case w.closing:
			defer w.mu.Unlock()
			return sinkkit.ErrClosed
		case len(w.queue) == 0:
			return nil
		}
		moved := w.moved
		w.mu.Unlock()
		select {
		case <-moved:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
