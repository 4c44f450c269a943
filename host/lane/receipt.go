package lane

import (
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// handleReceipt applies a receipt. Each outcome must answer a different outstanding
// span; otherwise the session fails and the whole receipt is ignored.
func (l *Lane) handleReceipt(ses *session, r sdk.Receipt) {
	faultpoint.Hit("secondary-receipt")
	l.mu.Lock()
	defer l.mu.Unlock()
	p := ses.sent[r.Seq]
	if p == nil {
		ses.Fail(protocolError("a receipt for batch %d, which is not open", r.Seq))
		return
	}
	spans := make([]int, len(r.Outcomes))
	asked := slices.Clone(p.awaited)
	for k, o := range r.Outcomes {
		i := p.spanOf(&o)
		if i < 0 || !asked[i] {
			ses.Fail(protocolError("a receipt for [%d,%d) of %s in batch %d, which is not open there", o.From, o.Next, o.Stream, r.Seq))
			return
		}
		spans[k], asked[i] = i, false
	}
	p.awaited = asked
	for k := range r.Outcomes {
		l.applyOutcome(ses, p, spans[k], &r.Outcomes[k], r.Seq)
	}
	if slices.Contains(p.awaited, true) {
		return // its other spans are answered later
	}
	delete(ses.sent, r.Seq)
	wake(l.wakeWriter)                              // the next one may have waited for this
	if r.Seq > ses.flushed && !l.cfg.DurableFlush { // answered without a Flush
		ses.pending -= p.weight
	}
	l.cfg.Answered(time.Since(p.sentAt))
	if !l.freeIfDone(p) {
		l.retryLater(p)
	}
}

// spanOf returns the span that o answers, or -1.
func (p *piece) spanOf(o *sdk.Outcome) int {
	return slices.IndexFunc(p.batch.Spans, func(s sdk.Span) bool {
		return s.Stream == o.Stream && s.Run == o.Run && s.From == o.From && s.Next == o.Next
	})
}

// applyOutcome closes span i of p, unless it has to be retried. l.mu must be held.
func (l *Lane) applyOutcome(ses *session, p *piece, i int, o *sdk.Outcome, seq uint64) {
	rows := int64(p.rows[i].To - p.rows[i].From)
	switch o.Kind {
	case sdk.Durable, sdk.Written:
		l.stat.Delivered += rows
		l.noteDelivered(ses, seq, o, rows, nil)
	case sdk.Rejected:
		n := l.noteDelivered(ses, seq, o, rows, rejectedPositions(o))
		l.stat.SetAside += n
		l.stat.Delivered += max(rows-n, 0)
		l.log.Warn("the secondary refuses records for good; they are set aside", "stream", o.Stream.String(), "records", n, "reason", o.Reason)
	default: // refused, so nothing was written
		p.reason = o.Reason
		return
	}
	p.spans[i].open = false
	wake(l.wakeRecorder)
}

// rejectedPositions returns the positions that the sink rejected permanently: the
// whole span if it names none.
func rejectedPositions(o *sdk.Outcome) []coverage.Interval {
	if len(o.Rejected) == 0 {
		return []coverage.Interval{{From: o.From, Next: o.Next}}
	}
	out := make([]coverage.Interval, len(o.Rejected))
	for i, r := range o.Rejected {
		out[i] = coverage.Interval{From: r.Position, Next: r.Position + 1}
	}
	return out
}

// noteDelivered notes that the sink has o's span except for aside, and returns the
// number of positions set aside. With DurableFlush the span counts as held only
// after a flush. l.mu must be held.
func (l *Lane) noteDelivered(ses *session, seq uint64, o *sdk.Outcome, rows int64, aside []coverage.Interval) (n int64) {
	st, span := l.stream(o.Stream), coverage.Interval{From: o.From, Next: o.Next}
	var not coverage.Set
	for _, i := range aside {
		i = coverage.Interval{From: max(i.From, span.From), Next: min(i.Next, span.Next)}
		not.AddHeld(i)
	}
	for _, i := range not.Held() {
		n += i.Next - i.From
	}
	st.aside = append(st.aside, not.Held()...)
	held := not.Missing(span)
	switch {
	case !l.cfg.DurableFlush:
		st.held = append(st.held, held...)
		ses.madeDurable = true
	case len(held) > 0:
		ses.written = append(ses.written, writtenSpan{seq, st, held, max(rows-n, 0)})
		wake(l.wakeFlusher)
	}
	return n
}

// retryLater requeues a refused piece after a backoff, or gives up on it. l.mu must
// be held.
func (l *Lane) retryLater(p *piece) {
	p.attempts++
	if p.attempts >= l.cfg.Attempts {
		l.giveUp(p, "a batch was refused again and again", "reason", p.reason)
		return
	}
	l.retrying[p] = struct{}{}
	time.AfterFunc(backoff.Delay(p.attempts), func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		if l.closed {
			return
		}
		delete(l.retrying, p)
		l.queue = append(l.queue, p)
		l.dropQueued()
		wake(l.wakeWriter)
	})
}

func protocolError(format string, args ...any) error {
	return sdk.Errorf(sdk.KindRetryable, "talk to the sink", "the sink broke the protocol: %w", fmt.Errorf(format, args...))
}
