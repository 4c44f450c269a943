package pipeline

import (
	"slices"
	"time"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// outbound owns the gating sink's session and the batches that are not yet durable.
type outbound struct {
	*env
	budget budget

	items    []*item // ordered by id
	lastItem uint64

	ses       *session              // nil while none is open
	sent      map[uint64]*sentBatch // by seq
	lastSeq   uint64
	unflushed unflushed
	flushedAt time.Time // when the oldest unanswered Flush was sent
	resumeAt  time.Time // the earliest end of a rewind; zero outside one

	history sinkHistory
	totals  sinkTotals
}

// sentBatch is one send of an item, kept until all its spans are answered.
type sentBatch struct {
	it     *item
	at     time.Time
	charge int64 // against the budget
	spans  []sdk.Span
	open   [][]coverage.Interval // per span, what is unanswered
}

func newOutbound(e *env, b budget) *outbound {
	return &outbound{env: e, budget: b, sent: map[uint64]*sentBatch{}, totals: sinkTotals{measured: newMeasured()}}
}

func (o *outbound) isOpen() bool { return o.ses != nil }

func (o *outbound) isCurrent(ses *session) bool { return o.ses == ses }

func (o *outbound) empty() bool { return len(o.items) == 0 }

// drained reports whether a stop can stop waiting for the sink. It waits for a
// session to open only if the unanswered records cannot be read again.
func (o *outbound) drained() bool {
	return len(o.sent) == 0 && (o.halting() || o.empty() || !o.isOpen() && !o.cfg.deliversOnce())
}

// awaitsSession keeps even an idle run going until the sink has had its chance to refuse.
func (o *outbound) awaitsSession() bool { return !o.history.answered() || o.cursorAwaitsSession() }

// cursorAwaitsSession reports whether a stop would drop a batch that has only a cursor.
// No position shows that one is outstanding.
func (o *outbound) cursorAwaitsSession() bool {
	return !o.isOpen() && slices.ContainsFunc(o.items, func(it *item) bool { return it.records == 0 && len(it.batch.Cursors) > 0 })
}

// queued returns the bytes that no writer has taken yet.
func (o *outbound) queued() int64 {
	if !o.isOpen() {
		return o.budget.Used()
	}
	return o.ses.waiting()
}

func (o *outbound) nextItemID() uint64 {
	o.lastItem++
	return o.lastItem
}

// add takes over an item and sends it.
func (o *outbound) add(it *item) {
	o.totals.noteArrival(it.batch)
	o.items = append(o.items, it)
	o.send(it)
}

func (o *outbound) remove(it *item) {
	i, ok := slices.BinarySearchFunc(o.items, it.id, func(a *item, id uint64) int { return int(int64(a.id) - int64(id)) })
	switch {
	case !ok:
	case i == 0: // the common case, which must not shift a long slice
		o.items[0] = nil
		o.items = o.items[1:]
	default:
		o.items = slices.Delete(o.items, i, i+1)
	}
}

// send queues what is left of an item. Without a session, or during a rewind, the
// item waits for sendAll.
func (o *outbound) send(it *item) {
	if o.ses == nil || it.batch == nil || it.holding > 0 || o.rewinding() {
		return
	}
	faultpoint.Hit("track")
	for _, b := range it.compose() {
		o.lastSeq++
		b.Seq = o.lastSeq
		s := &sentBatch{it: it, at: time.Now(), charge: o.budget.charge(b), spans: b.Spans, open: make([][]coverage.Interval, len(b.Spans))}
		for i, sp := range b.Spans {
			s.open[i] = []coverage.Interval{{From: sp.From, Next: sp.Next}}
		}
		o.sent[b.Seq] = s
		it.inFlight++
		o.unflushed.charge += s.charge
		o.totals.measured.sent(b)
		o.ses.push(b)
	}
}

// dropRuns makes sure that nothing of these runs is sent again.
func (o *outbound) dropRuns(runs map[uint64]*stream) {
	var unconfirmed int64
	o.items = slices.DeleteFunc(o.items, func(it *item) bool {
		unconfirmed += it.dropRuns(runs)
		return o.releaseIfDone(it)
	})
	if unconfirmed > 0 && o.cfg.deliversOnce() {
		o.reportGivenUp(unconfirmed)
	}
}

func (o *outbound) releaseIfDone(it *item) bool {
	if it.inFlight > 0 || it.wanted() {
		return false
	}
	o.budget.release(it)
	return true
}

// attach makes ses the current session and sends it everything outstanding.
func (o *outbound) attach(ses *session) {
	o.history.opened()
	o.ses, o.lastSeq, o.unflushed = ses, 0, unflushed{first: 1}
	o.sendAll()
}

// detach forgets what was sent in ses, and reports whether ses was attached at all.
func (o *outbound) detach(ses *session, retryAt time.Time) bool {
	o.history.retryAt = retryAt
	if !o.isCurrent(ses) {
		return false
	}
	o.history.closedAt = time.Now()
	o.ses, o.sent = nil, map[uint64]*sentBatch{}
	o.items = slices.DeleteFunc(o.items, func(it *item) bool {
		it.inFlight = 0
		return o.releaseIfDone(it)
	})
	return true
}
