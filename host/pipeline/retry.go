package pipeline

import (
	"errors"
	"time"
)

// sendLater resends the retryable parts of an item after a backoff.
func (o *outbound) sendLater(it *item) {
	it.attempts++
	delay := o.cfg.sinkBackoff().Delay(it.attempts)
	if now := time.Now(); !o.history.retryAt.After(now) {
		o.history.retryAt = now.Add(delay)
	}
	ses := o.ses
	time.AfterFunc(delay, func() {
		o.box.post(func() {
			if o.ses == ses && it.inFlight == 0 { // otherwise it has been resent already
				o.send(it)
			}
		})
	})
}

// rewindsPerSession is how often one batch may fail before the session is replaced.
// A new session verifies coverage, in case the sink waits for something it has lost.
const rewindsPerSession = 10

var errNoProgress = errors.New("the sink has turned down the same batch again and again")

func (o *outbound) rewinding() bool { return !o.resumeAt.IsZero() }

// rewind is the retry for a sink that upserts, which refuses everything behind a
// span that it did not accept. Batches with separate backoffs would rarely arrive in
// order, so sending pauses until all are answered and then resumes from the oldest.
func (o *outbound) rewind(it *item, writeErr error) {
	if o.rewinding() {
		return
	}
	it.attempts++
	delay := o.cfg.sinkBackoff().Delay(it.attempts)
	o.resumeAt = time.Now().Add(delay)
	o.history.retryAt = o.resumeAt
	time.AfterFunc(delay, o.box.nudge)
	o.flush(o.lastSeq)
	if it.attempts%rewindsPerSession == 0 && writeErr != nil {
		o.ses.Fail(errors.Join(errNoProgress, writeErr))
	}
}

// resumeIfDue ends a rewind.
func (o *outbound) resumeIfDue() {
	if o.rewinding() && len(o.sent) == 0 && !time.Now().Before(o.resumeAt) && !o.halting() {
		o.sendAll()
	}
}

// sendAll sends everything outstanding, in position order.
func (o *outbound) sendAll() {
	o.resumeAt = time.Time{}
	for _, it := range o.items {
		o.send(it)
	}
}
