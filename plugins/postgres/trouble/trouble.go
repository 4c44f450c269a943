// Package trouble follows an activity that keeps failing: it tells the host why
// the plugin waits, and decides when waiting has become pointless.
package trouble

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twg-io/twg/plugins/postgres/verdict"
	"github.com/twg-io/twg/sdk"
)

// forgetAfter is longer than the host's longest pause between two attempts: an
// activity that has not failed again by then is no longer being tried.
const forgetAfter = time.Minute

// Tracker follows one activity across connections and sessions. It may be used
// from any goroutine.
type Tracker struct {
	key      string
	patience time.Duration

	mu       sync.Mutex
	deadline time.Time   // zero unless the last failure needs a person
	forget   *time.Timer // nil while all is well
}

// New returns a tracker that gives a person patience to mend what will not pass
// by itself. Zero is no limit. key names the wait.
func New(key string, patience time.Duration) *Tracker {
	return &Tracker{key: key, patience: patience}
}

// Note takes the result of an attempt. It returns err, made fatal if patience
// has run out.
func (t *Tracker) Note(err error) error {
	if sdk.KindOf(err) != sdk.KindRetryable || errors.Is(err, context.Canceled) {
		t.Done()
		return err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remember(err)
	if t.deadline.IsZero() {
		return err
	}
	if time.Now().After(t.deadline) {
		sdk.DoneWaiting(t.key)
		return sdk.Errorf(sdk.KindFatal, "", "still refused after %s (refusal_patience); correct it and start again: %w", t.patience, err)
	}
	// The deadline lives in this process. The wait keeps it from ending as idle, and
	// the scope keeps the host from replacing it.
	sdk.Waiting(sdk.Wait{Key: t.key, Reason: err.Error(), Until: t.deadline})
	return &sdk.Error{Kind: sdk.KindRetryable, Scope: sdk.ScopeSpan, Err: err}
}

// Wait is Note for an activity that is certain to be tried again. It tells the host
// that the plugin waits, until Done, even if no person is needed.
func (t *Tracker) Wait(err error) error {
	err = t.Note(err)
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.forget != nil && sdk.KindOf(err) == sdk.KindRetryable {
		sdk.Waiting(sdk.Wait{Key: t.key, Reason: err.Error(), Until: t.deadline})
	}
	return err
}

func (t *Tracker) remember(err error) {
	if !verdict.NeedsPerson(err) || t.patience == 0 {
		t.deadline = time.Time{}
	} else if t.deadline.IsZero() {
		t.deadline = time.Now().Add(t.patience)
	}
	if t.forget == nil {
		t.forget = time.AfterFunc(forgetAfter, t.Done)
	}
	t.forget.Reset(forgetAfter)
}

// Done says that the trouble is over.
func (t *Tracker) Done() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.forget != nil {
		t.forget.Stop()
		t.forget, t.deadline = nil, time.Time{}
		sdk.DoneWaiting(t.key)
	}
}
