package pipeline

import "time"

// flushIfDue asks the sink for receipts. Otherwise a sink that answers when it closes
// a file could wait for data, while the budget holds data back until it answers.
// Flushing without need would split a large file into small ones.
func (p *Pipeline) flushIfDue() {
	switch {
	case !p.out.canFlush():
	case p.needsReceiptsNow() || time.Since(p.out.oldestUnflushed()) >= p.fileAge()+p.cfg.MaxAckDelay:
		p.out.flushAll()
	default:
		p.out.flushIfHoldingBudget()
	}
}

func (p *Pipeline) needsReceiptsNow() bool {
	return p.health.paused() || p.stopping() || p.outlivesSource() || p.leaving() && p.health.writes.failures > 0 ||
		p.assigned.awaitsReceipts() || p.cfg.UntilCaughtUp && p.allReceived()
}

// fileAge is how long the gating sink may currently take to fill a file. It is zero
// while a prompt receipt matters more than a large file: to show that an outage or
// a stall is over, or to spare a secondary's buffer.
func (p *Pipeline) fileAge() time.Duration {
	if p.cfg.FileAge == 0 || p.health.inDoubt() || p.secondaries.wouldOverflow(p.out.unflushed.charge) {
		return 0
	}
	return p.cfg.FileAge
}

// unflushed tracks a session's unanswered batches that no Flush covers.
type unflushed struct {
	flushed uint64 // the last seq that a Flush covers
	charge  int64  // of the unanswered batches after it
	first   uint64 // where the search for the oldest of them starts
}

// answered notes that a batch is fully answered.
func (u *unflushed) answered(seq uint64, charge int64) {
	if seq > u.flushed {
		u.charge -= charge
	}
}

func (o *outbound) canFlush() bool { return o.isOpen() && o.unflushed.charge != 0 }

func (o *outbound) flushAll() { o.flush(o.lastSeq) }

// flushIfHoldingBudget flushes once the sink holds half of the budget. It leaves out
// batches that are still queued, because the sink would wait for them.
func (o *outbound) flushIfHoldingBudget() {
	if !o.ses.isBelow(o.unflushed.charge - o.budget.Limit()/2) {
		return
	}
	if to := o.ses.taken(); to > o.unflushed.flushed {
		o.flush(to)
	}
}

func (o *outbound) flush(to uint64) {
	if !o.flushPending() {
		o.flushedAt = time.Now()
	}
	o.unflushed = unflushed{flushed: to, first: to + 1}
	for seq := to + 1; seq <= o.lastSeq; seq++ {
		if s := o.sent[seq]; s != nil {
			o.unflushed.charge += s.charge
		}
	}
	o.ses.flush(to)
}

// flushPending reports whether a batch that a Flush covers is still unanswered.
func (o *outbound) flushPending() bool {
	for seq := range o.sent {
		if seq <= o.unflushed.flushed {
			return true
		}
	}
	return false
}

// oldestUnflushed returns when the oldest unflushed batch was sent.
func (o *outbound) oldestUnflushed() time.Time {
	u := &o.unflushed
	for ; u.first <= o.lastSeq; u.first++ {
		if s := o.sent[u.first]; s != nil {
			return s.at
		}
	}
	return time.Now()
}

// fillingFile reports whether the sink has batches but owes no receipt yet.
func (o *outbound) fillingFile(fileAge time.Duration) bool {
	return o.unflushed.charge > 0 && time.Since(o.oldestUnflushed()) < fileAge && !o.flushPending()
}
