package pipeline

import (
	"errors"
	"time"
)

// A sink that upserts turns down everything behind a span that it did not take. If
// each batch came again after a pause of its own, they would hardly ever come in
// order. So nothing is sent until all is answered, and then all that is left.

// rewindsPerSession is how often one batch may fail before the session is replaced.
// That compares coverage, in case the sink waits for something it has lost.
const rewindsPerSession = 10

var errNoProgress = errors.New("the sink has turned down the same batch again and again")

func (o *outbound) rewinding() bool { return !o.resumeAt.IsZero() }

// rewind holds back all sends, because it was not taken.
func (p *Pipeline) rewind(it *item) {
	o := &p.out
	if o.rewinding() {
		return
	}
	it.attempts++
	o.resumeAt = time.Now().Add(backoff(it.attempts))
	p.at.sinkRetry = o.resumeAt
	time.AfterFunc(backoff(it.attempts), func() { p.box.post(func() {}) }) // look again then
	o.flush(o.lastSeq)
	if it.attempts%rewindsPerSession == 0 && p.flow.failing != nil {
		o.ses.Fail(errors.Join(errNoProgress, p.flow.failing))
	}
}

// resumeIfDue ends a rewind.
func (p *Pipeline) resumeIfDue() {
	o := &p.out
	if o.rewinding() && len(o.sent) == 0 && !time.Now().Before(o.resumeAt) && (p.stopping == nil || p.stopping.err == nil) {
		p.sendAll()
	}
}

// sendAll sends everything that is open, in the order of its positions.
func (p *Pipeline) sendAll() {
	p.out.resumeAt = time.Time{}
	for _, it := range p.out.items {
		p.send(it)
	}
}
