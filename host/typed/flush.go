package typed

import (
	"context"
	"slices"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// numbering maps the caller's batch numbers to the sink's, which run ahead by one
// for each cut.
type numbering struct {
	mu     sync.Mutex // also keeps calls of Flush in order
	ahead  uint64     // changed by Write only
	wanted uint64     // the highest number that the caller has flushed
}

// of is for Write only.
func (n *numbering) of(seq uint64) uint64 { return seq + n.ahead }

// Flush may name a batch that is still to come.
func (w *writer) Flush(ctx context.Context, seq uint64) error {
	n := &w.numbers
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wanted = max(n.wanted, seq)
	return w.ask(ctx, n.wanted+n.ahead)
}

// insertNumber makes way for one more part of batch seq, and extends a Flush that
// covers that batch.
func (w *writer) insertNumber(ctx context.Context, seq uint64) error {
	n := &w.numbers
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ahead++; n.wanted < seq {
		return nil
	}
	return w.ask(ctx, n.wanted+n.ahead)
}

// flushSent asks for the receipts of all that the sink has got.
func (w *writer) flushSent(ctx context.Context) error {
	w.numbers.mu.Lock()
	defer w.numbers.mu.Unlock()
	return w.ask(ctx, w.last)
}

func (w *writer) ask(ctx context.Context, seq uint64) error {
	if f, ok := w.sink.(sdk.Flusher); ok {
		return f.Flush(ctx, seq)
	}
	return nil
}

// written is a raw batch of a sink that flushes later. It counts once it is flushed.
type written struct {
	seq     uint64
	end     uint64 // its last typed batch; 0: not sent yet
	answers []*answer
}

// unflushed returns the entry of batch seq. w.mu is held.
func (w *writer) unflushed(seq uint64) *written {
	for i := range slices.Backward(w.written) {
		if w.written[i].seq == seq {
			return &w.written[i]
		}
	}
	w.written = append(w.written, written{seq: seq})
	return &w.written[len(w.written)-1]
}

func (w *writer) noteEnd(seq, end uint64) {
	if w.tables.cfg.Caps.FlushesLater() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.unflushed(seq).end = end
	}
}

func (w *writer) flushed(seq uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	n := 0
	for ; n < len(w.written) && w.written[n].end != 0 && w.written[n].end <= seq; n++ {
		for _, a := range w.written[n].answers {
			w.count(a)
		}
	}
	if n > 0 {
		w.caller.Flushed(w.written[n-1].seq)
		w.written = slices.Delete(w.written, 0, n)
	}
}
