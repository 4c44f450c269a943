package pipeline

import (
	"slices"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// onReceipt handles the sink's answer to a batch. Durable spans move the gate,
// retryable ones are resent, fenced ones are given up, and rejected ones are held or halt.
func (p *Pipeline) onReceipt(ses *session, r sdk.Receipt) {
	if !p.out.isCurrent(ses) {
		return // the transport has already reported this as an error
	}
	faultpoint.Hit("receipt")
	it, err := p.acceptReceipt(r)
	if err != nil {
		ses.Fail(err)
		return
	}
	p.health.noteReceipt(r.Outcomes, p.out.rewinding())
	it.inFlight++ // an outcome may end a run, which must not release the item yet
	for i := range r.Outcomes {
		p.onOutcome(it, &r.Outcomes[i])
	}
	p.secondaries.offer(it, r.Outcomes, p.assigned)
	p.secondaries.advanceAll(it, p.assigned)
	it.inFlight--
	p.out.releaseOrRetry(it, p.health.writes.err)
}

// acceptReceipt validates a receipt and passes it to the gate.
func (p *Pipeline) acceptReceipt(r sdk.Receipt) (*item, error) {
	it, err := p.out.match(r)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(r.Outcomes, func(o sdk.Outcome) bool { return o.Kind == sdk.Written }) {
		return nil, protocolErrorOf("sink", "batch %d is answered as written, but the gating sink must answer durable", r.Seq)
	}
	if err := p.gate.Complete(it.id, r.Outcomes); err != nil {
		return nil, protocolErrorOf("sink", "%w", err)
	}
	return it, nil
}

func (p *Pipeline) onOutcome(it *item, o *sdk.Outcome) {
	i := it.span(o.Stream, o.Run)
	switch o.Kind {
	case sdk.Durable:
		p.assigned.noteDurable(o)
		p.out.totals.addDurable(it.batch, it.markDurable(i, o.From, o.Next))
	case sdk.Retryable:
		p.assigned.pauseForSchema(o)
	case sdk.Rejected:
		if !p.holdRejected(it, i, o) {
			p.haltRejected(o)
		}
	case sdk.Fenced:
		p.assigned.fenced(o.Run, it.batch.Spans[i].Epoch, o.Reason) // first, as it counts what is left
		it.left[i] = nil
	}
}

// match marks the parts of a sent batch that a receipt answers. Each part gets
// exactly one outcome; anything else is a protocol error that voids the receipt.
func (o *outbound) match(r sdk.Receipt) (*item, error) {
	s := o.sent[r.Seq]
	if s == nil {
		return nil, protocolErrorOf("sink", "a receipt for batch %d, which is not open", r.Seq)
	}
	left := 0
	for _, out := range r.Outcomes {
		i := slices.IndexFunc(s.spans, func(sp sdk.Span) bool { return sp.Run == out.Run && sp.Stream == out.Stream })
		if i < 0 || !contains(s.open[i], out.From, out.Next) {
			return nil, protocolErrorOf("sink", "a receipt for [%d,%d) of %s in batch %d, which is not open there", out.From, out.Next, out.Stream, r.Seq)
		}
		if out.From < out.Next || s.spans[i].From == s.spans[i].Next {
			s.open[i] = subtract(s.open[i], out.From, out.Next)
		}
	}
	for _, l := range s.open {
		left += len(l)
	}
	if left == 0 {
		delete(o.sent, r.Seq)
		o.unflushed.answered(r.Seq, s.charge)
		s.it.inFlight--
		o.totals.measured.Latency.observe(time.Since(s.at).Seconds())
	}
	return s.it, nil
}

// contains reports whether [from, next) lies inside one of the intervals.
func contains(in []coverage.Interval, from, next int64) bool {
	return slices.ContainsFunc(in, func(l coverage.Interval) bool { return l.From <= from && from <= next && next <= l.Next })
}

// releaseOrRetry decides what becomes of an item once all its sends are answered.
func (o *outbound) releaseOrRetry(it *item, writeErr error) {
	switch {
	case it.inFlight > 0 || o.halting():
	case !it.wanted():
		o.remove(it)
		o.budget.release(it)
	case o.cfg.SinkCaps.Upserts:
		o.rewind(it, writeErr)
	default:
		o.sendLater(it)
	}
}
