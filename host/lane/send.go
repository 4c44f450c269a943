package lane

import (
	"context"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func (l *Lane) writeLoop(ctx context.Context, ses *session, w sdk.Writer) {
	ses.WriteAll(ctx, l.wakeWriter, func() *sdk.Batch { return l.pop(ses) }, func(b *sdk.Batch) error {
		faultpoint.Hit("secondary-write")
		return w.Write(ctx, b)
	})
}

// pop dequeues the next piece and returns its open spans as a batch, or nil if
// nothing may be sent now.
func (l *Lane) pop(ses *session) *sdk.Batch {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 || ses.sent == nil || ses.written.full() || l.mustWaitForAnswers(ses) {
		return nil
	}
	p := l.queue[0]
	l.queue[0] = nil
	l.queue = l.queue[1:]
	ses.seq++
	ses.sent[ses.seq] = p
	ses.isolating = p.id <= l.isolateUpTo
	p.sent = true
	p.await()
	if coverAtSend {
		for _, s := range p.batch.Spans {
			st := l.stream(s.Stream)
			st.held = append(st.held, coverage.Interval{From: s.From, Next: s.Next})
		}
		wake(l.wakeRecorder)
	}
	p.sentAt = time.Now()
	if ses.pending == 0 {
		ses.oldest = p.sentAt
	}
	ses.pending += p.weight
	wake(l.wakeFlusher)
	b := p.compose(ses.seq)
	l.cfg.Sent(b)
	return b
}

// Upcoming returns the first spans that wait to be sent.
func (l *Lane) Upcoming(most int) (spans []sdk.Span) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for i := 0; i < len(l.queue) && len(spans) < most; i++ {
		spans = append(spans, l.queue[i].compose(0).Spans...)
	}
	return spans[:min(len(spans), most)]
}

// compose makes the batch to send; its payload is never rewritten.
func (p *piece) compose(seq uint64) *sdk.Batch {
	b := &sdk.Batch{Seq: seq, Frame: p.batch.Frame, IDs: p.batch.IDs, Rows: []sdk.RowRange{}}
	for i, s := range p.batch.Spans {
		if !p.spans[i].open {
			continue
		}
		b.Spans = append(b.Spans, s)
		if r := p.rows[i]; r.From < r.To {
			b.Rows = append(b.Rows, r)
		}
	}
	return b
}
