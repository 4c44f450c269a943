package recovery

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Wait says why a worker rebuilds nothing although something is missing. It is
// zero if the worker does not wait.
type Wait struct {
	Reason       string
	Since, Until time.Time
}

// Waiting may be called from any goroutine.
func (r *Worker) Waiting() Wait {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.wait
}

// waitFor begins or continues a wait; an empty reason ends it.
func (r *Worker) waitFor(reason string, until time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case reason == "":
		r.wait = Wait{}
	case r.wait.Reason == "":
		r.wait = Wait{reason, time.Now(), until}
	default:
		r.wait.Reason, r.wait.Until = reason, until
	}
}

// waitForLease notes the lease that ends first, when no window is free.
func (r *Worker) waitForLease(windows []sdk.RecoveryWindow) {
	reason, first := "", time.Time{}
	for _, w := range windows {
		if end := r.leaseEnd(w); w.State == sdk.WindowClaimed && (reason == "" || end.Before(first)) {
			reason, first = r.leaseText(w), end
		}
	}
	r.waitFor(reason, first)
}

func (r *Worker) leaseEnd(w sdk.RecoveryWindow) time.Time {
	if seen, ok := r.watched[w.ID]; ok {
		return seen.since.Add(r.cfg.LeaseTTL)
	}
	return time.Now().Add(w.Lease)
}

func (r *Worker) leaseText(w sdk.RecoveryWindow) string {
	if _, ours := r.claimed[w.ID]; ours {
		return fmt.Sprintf("[%d,%d) of %s could not be rebuilt and is tried again when its lease ends", w.From, w.Next, w.Stream)
	}
	return fmt.Sprintf("%s holds the lease on [%d,%d) of %s", w.Holder, w.From, w.Next, w.Stream)
}
