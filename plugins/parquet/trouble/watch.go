package trouble

import (
	"errors"
	"fmt"
	"sync"
	"syscall"
	"time"

	"github.com/twg-io/twg/sdk"
)

// forgetAfter ends a trouble that nobody has run into any more: the host has
// stopped asking for what failed.
const forgetAfter = 2 * time.Minute

// Watch knows since when each activity fails. The host does the retrying. The
// zero value is ready, and methods may be called from any goroutine.
type Watch struct {
	mu      sync.Mutex
	ongoing map[string]*episode
}

type episode struct {
	rule   *rule
	since  time.Time
	forget *time.Timer
}

// Judge takes the result of an activity, tells the host what is being waited
// for, and returns err, made fatal if it has lasted too long. Only a success of
// the same activity ends a wait: a full disk can still be read. attempt is how
// long the next try may take to fail.
func (w *Watch) Judge(activity string, attempt time.Duration, err error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if err == nil {
		w.end(activity)
	}
	code, ofDisk := errors.AsType[syscall.Errno](err)
	if !ofDisk || sdk.KindOf(err) != sdk.KindRetryable {
		return err
	}
	r := ruleFor(code)
	if r.patience == 0 {
		return sdk.Errorf(sdk.KindFatal, "", "%w; %s", err, r.advice)
	}
	e := w.episode(activity, r)
	e.forget.Reset(attempt + forgetAfter)
	return e.verdict(activity, err)
}

// episode begins anew when the trouble is of another kind.
func (w *Watch) episode(activity string, r *rule) *episode {
	if e := w.ongoing[activity]; e != nil && e.rule == r {
		return e
	}
	w.end(activity)
	e := &episode{rule: r, since: time.Now()}
	e.forget = time.AfterFunc(forgetAfter, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.ongoing[activity] == e {
			w.end(activity)
		}
	})
	if w.ongoing == nil {
		w.ongoing = map[string]*episode{}
	}
	w.ongoing[activity] = e
	return e
}

func (w *Watch) end(activity string) {
	if e := w.ongoing[activity]; e != nil {
		e.forget.Stop()
		delete(w.ongoing, activity)
		sdk.DoneWaiting(activity)
	}
}

func (e *episode) verdict(activity string, err error) error {
	r := e.rule
	if time.Since(e.since) >= r.patience {
		sdk.DoneWaiting(activity)
		return sdk.Errorf(sdk.KindFatal, "", "%w; still so after %s: %s", err, r.patience, r.advice)
	}
	// The code alone, since the names in err change with every attempt.
	code, _ := errors.AsType[syscall.Errno](err)
	wait := sdk.Wait{Key: activity, Reason: fmt.Sprintf("cannot %s: %v; %s", activity, code, r.advice)}
	if r.patience != forever {
		wait.Until = e.since.Add(r.patience)
	}
	sdk.Waiting(wait)
	// With a wider scope the host would replace this process, and the clock with it.
	return &sdk.Error{Kind: sdk.KindRetryable, Scope: sdk.ScopeSpan, Err: fmt.Errorf("%w; %s", err, r.advice)}
}
