package lane

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

// flushLoop asks for receipts when a sink that acknowledges at close would
// otherwise wait for data that has no room in the buffer.
func (l *Lane) flushLoop(ctx context.Context, ses *session, w sdk.Writer) {
	f, ok := w.(sdk.Flusher)
	if !ok {
		return // each batch is answered by itself
	}
	tick := time.NewTicker(max(l.cfg.MaxAckDelay/10, 10*time.Millisecond))
	defer tick.Stop()
	for {
		select {
		case <-l.wakeFlusher:
		case <-tick.C:
		case <-ses.Failed():
			return
		case <-ctx.Done():
			return
		}
		seq := l.flushDue(ses)
		if seq == 0 {
			continue
		}
		if err := f.Flush(ctx, seq); err != nil {
			ses.Fail(err)
			return
		}
	}
}

// flushDue returns the seq to flush to, or 0.
func (l *Lane) flushDue(ses *session) uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	if ses.flushed == ses.seq || len(ses.sent) == 0 && len(ses.written) == 0 {
		return 0
	}
	if ses.pending <= l.cfg.Buffer/2 && !l.overdue(ses) && !(l.draining && len(l.queue) == 0) && !ses.written.full() && !l.mustWaitForAnswers(ses) {
		return 0
	}
	ses.flushed, ses.pending = ses.seq, 0
	return ses.seq
}

// overdue reports whether a batch has waited too long for its receipt. A sink
// that has failed gets no time to fill a file, since only a receipt shows that
// it works again. l.mu is held.
func (l *Lane) overdue(ses *session) bool {
	if l.cfg.FileAge == 0 || l.cfg.DurableFlush || !l.stat.Failing.IsZero() && !ses.madeDurable {
		return time.Since(ses.oldest) >= l.cfg.MaxAckDelay
	}
	limit := l.cfg.FileAge + l.cfg.MaxAckDelay
	if time.Since(ses.oldest) >= limit {
		ses.oldest = ses.oldestUnflushed() // the sink may have answered that batch by itself
	}
	return time.Since(ses.oldest) >= limit
}

func (s *session) oldestUnflushed() time.Time {
	oldest := time.Now()
	for seq, p := range s.sent {
		if seq > s.flushed && p.sentAt.Before(oldest) {
			oldest = p.sentAt
		}
	}
	return oldest
}
