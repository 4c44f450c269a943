package typed

import (
	"context"
	"sync"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// writer is one session. It never sends anything twice: retries stay with its
// caller, who has the raw batches.
type writer struct {
	tables *Tables
	use    Use
	caller sdk.Session
	sink   sdk.Writer

	// Owned by Write.
	converter Converter
	borders   *borders
	builder   frame.Builder
	last      uint64 // the newest typed batch

	numbers numbering

	mu       sync.Mutex
	open     map[uint64]*sent
	bytes    int64 // of open
	load     ratio // of open
	written  []written
	answered chan struct{}
}

// sent is a typed batch that lacks outcomes.
type sent struct {
	pieces []piece
	bytes  int64
	load   ratio
	whole  bool
}

func newWriter(t *Tables, use Use, caller sdk.Session) *writer {
	return &writer{tables: t, use: use, caller: caller, converter: t.cfg.Contracts.NewConverter(t.cfg.Caps.Upserts),
		open: map[uint64]*sent{}, answered: make(chan struct{}, 1)}
}

// Write sends one typed batch, or several where the rows are large.
func (w *writer) Write(ctx context.Context, b *sdk.Batch) error {
	raw := *b // b is the caller's again with its last outcome
	todo, err := piecesOf(&raw)
	if err == nil {
		err = w.borders.refresh(ctx, raw.Spans)
	}
	for err == nil && len(todo) > 0 {
		var p *part
		if p, todo, err = w.nextPart(ctx, raw.Frame, todo); err == nil {
			err = w.send(ctx, &raw, p, len(todo) == 0)
		}
	}
	return err
}

func (w *writer) send(ctx context.Context, raw *sdk.Batch, p *part, last bool) error {
	if err := w.placeRefused(ctx, raw, p); err != nil {
		return err
	}
	b, err := w.compose(raw, p)
	if err != nil {
		return err
	}
	if err := w.awaitAnswers(ctx, w.use.Room-b.Bytes()); err != nil {
		return err
	}
	b.Seq = w.numbers.of(raw.Seq)
	w.track(b, p)
	if last {
		w.noteEnd(raw.Seq, b.Seq)
	} else if err := w.insertNumber(ctx, raw.Seq); err != nil {
		return err
	}
	return w.sink.Write(ctx, b)
}

// placeRefused sees to it that the part's refused records end up somewhere.
func (w *writer) placeRefused(ctx context.Context, raw *sdk.Batch, p *part) error {
	if err := w.recast(raw, p); err != nil {
		return err
	}
	if err := w.vet(raw.Frame, p); err != nil {
		return w.halt(ctx, err)
	}
	return w.hold(ctx, raw, p)
}

func (w *writer) track(b *sdk.Batch, p *part) {
	s := &sent{pieces: p.pieces, bytes: b.Bytes(), load: p.load(), whole: b.Typed.Whole}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.last, w.open[b.Seq] = b.Seq, s
	w.bytes, w.load = w.bytes+s.bytes, w.load.plus(s.load)
}

// halt lets the sink finish what came before, so that it can be committed.
func (w *writer) halt(ctx context.Context, why error) error {
	if err := w.awaitAnswers(ctx, -1); err != nil {
		return err
	}
	return &sdk.Error{Kind: sdk.KindFatal, Scope: sdk.ScopeSession, Err: why}
}

// awaitAnswers returns once nothing is unanswered, or no more than so many bytes.
func (w *writer) awaitAnswers(ctx context.Context, bytes int64) error {
	if w.owesAtMost(bytes) {
		return nil
	}
	err := w.flushSent(ctx)
	for err == nil && !w.owesAtMost(bytes) {
		select {
		case <-w.answered:
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	return err
}

func (w *writer) owesAtMost(bytes int64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.open) == 0 || w.bytes <= bytes
}

func (w *writer) Close(ctx context.Context) error { return w.sink.Close(ctx) }
