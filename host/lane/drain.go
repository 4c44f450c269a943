package lane

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/internal/grace"
)

// Drain stops accepting batches, waits for outstanding receipts while a session is
// open (see Config.Patient) or until ctx ends, and records them. Batches that were
// never sent are shed, so the floor passes them and recovery can start on them at
// once.
func (l *Lane) Drain(ctx context.Context) error {
	l.mu.Lock()
	l.draining = true
	l.mu.Unlock()
	wake(l.wakeFlusher)
	for !l.idle() {
		select {
		case <-l.wakeDrain:
		case <-ctx.Done():
			l.shedUnsent()
			return l.Settle(grace.Detach(ctx))
		}
	}
	l.shedUnsent()
	return l.Settle(ctx)
}

// shedUnsent sheds the batches that were never sent.
func (l *Lane) shedUnsent() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = slices.DeleteFunc(l.queue, func(p *piece) bool {
		if p.sent {
			return false
		}
		l.shed(p.rows)
		p.closeSpans()
		return l.freeIfDone(p)
	})
}

func (l *Lane) idle() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ses == nil {
		return !l.cfg.Patient || !l.awaitsSession()
	}
	return len(l.queue) == 0 && len(l.ses.sent) == 0 && len(l.ses.written) == 0 && len(l.retrying) == 0
}

// awaitsSession reports whether a patient lane without a session has reason to wait for
// one. l.mu must be held.
func (l *Lane) awaitsSession() bool {
	starting := !l.startWaitOver && l.stat.Restarts == 0
	return len(l.retrying) > 0 || slices.ContainsFunc(l.queue, func(p *piece) bool { return p.sent || starting })
}

// startPatience is how long a sink counts as starting. One that is away may take far
// longer to fail.
const startPatience = 10 * time.Second

// StopAwaitingStart keeps Drain from waiting any longer for the first session.
func (l *Lane) StopAwaitingStart() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.startWaitOver = true
	wake(l.wakeDrain)
}

// discard gives up what is left when the lane ends. The floor stays below it.
func (l *Lane) discard() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.draining, l.closed = true, true
	for p := range l.retrying {
		l.queue = append(l.queue, p)
	}
	for _, p := range l.queue {
		for i, r := range p.rows {
			if p.spans[i].open {
				l.stat.Unanswered += int64(r.To - r.From)
			}
		}
		p.closeSpans()
		l.freeIfDone(p)
	}
	l.queue = nil
}
