package source

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// attempt is a request that is made again if it fails.
type attempt struct {
	subject
	op string
	// matters reports whether it is still needed; nil: always.
	matters func() bool
}

// failed applies the rules to a failed attempt. It returns the error to halt
// with, or nil to try again. Success is reported by waits.end.
func (r *reader) failed(a attempt, err error) error {
	err = r.blame(err)
	rule := ruleFor(err)
	w := wait{cause: rule, reason: a.op + ": " + explain(err), matters: a.matters}
	if rule.patience == forAWhile {
		w.limit = r.set.RetryTimeout
		w.reason += fmt.Sprintf("; retrying for %s", w.limit)
	}
	lasted, times := r.waits.note(a.subject, w)
	if after, over := rule.patience.exhausted(lasted, r.set.RetryTimeout, times); over {
		return sdk.Errorf(sdk.KindFatal, a.op, "%w%s%s", plain{err}, rule.hint(), after)
	}
	r.warn("request failed, trying again", a.kind+rule.advice, "error", w.reason)
	return nil
}

// retryOrHalt is failed for attempts that have no caller to answer to.
func (r *reader) retryOrHalt(a attempt, err error) { r.haltOn(r.failed(a, err)) }

func (r *reader) haltOn(fatal error) {
	if fatal != nil {
		r.halting.Do(func() { r.events.Fail(fatal) })
	}
}

func (p patience) exhausted(lasted, limit time.Duration, times int) (after string, over bool) {
	switch p {
	case forAWhile:
		return fmt.Sprintf("; gave up after retry_timeout (%s)", limit), lasted >= limit
	case forFewTries:
		return fmt.Sprintf("; gave up after %d attempts", fewTries), times >= fewTries
	}
	return "", p == never
}

// passingFailure is how long fetches may fail in the ordinary course, as when a leader changes.
const passingFailure = 2 * time.Second

// refusedTopics are those whose fetches are refused or keep failing, and why. Unlike a
// wait, such a topic makes the host unready.
func (r *reader) refusedTopics() map[string]string {
	r.waits.mu.Lock()
	defer r.waits.mu.Unlock()
	why := make(map[string]string)
	for s, w := range r.waits.all {
		if s.kind == waitFetch && (w.limit > 0 || w.seen.Sub(w.since) >= passingFailure) {
			why[s.of.topic] = max(why[s.of.topic], w.reason) // the same one each time
		}
	}
	return why
}
