package typed

import (
	"strings"
	"sync"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Frames stay whole until both have passed since a table last refused a row. So
// however its refusals are spread, second sends are rare in time and in volume.
const (
	wholeTime    = 10 * time.Minute
	wholeBatches = 1000
)

// wholeFrames decides whether batches carry the payloads of clean rows, which a sink
// needs to keep a row that its table refuses.
type wholeFrames struct {
	mu      sync.Mutex
	until   time.Time
	batches int
}

func (w *wholeFrames) renew() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.until, w.batches = time.Now().Add(wholeTime), wholeBatches
}

// wanted is asked once for each batch.
func (w *wholeFrames) wanted() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.batches = max(w.batches-1, 0)
	return w.batches > 0 || time.Now().Before(w.until)
}

const comesWhole = " (it is sent again with its payloads)"

// heed turns whole frames on if o calls for them.
func (t *Tables) heed(o sdk.Outcome, wasWhole bool) sdk.Outcome {
	if !t.cfg.Caps.KeepsRefused || o.Kind != sdk.Retryable && len(o.Kept) == 0 {
		return o
	}
	if t.whole.renew(); !wasWhole {
		o.Reason += comesWhole
	}
	return o
}

// SinksReason is o's reason for a caller that does not send the span again.
func SinksReason(o sdk.Outcome) string { return strings.TrimSuffix(o.Reason, comesWhole) }

// Routine reports that a retryable outcome is no sign of a failing sink: the sink
// may only have asked for payloads, or was not sent the span for want of a schema.
func Routine(o sdk.Outcome) bool {
	return o.Kind == sdk.Retryable && (strings.HasSuffix(o.Reason, comesWhole) || strings.HasPrefix(o.Reason, waitsForSchema))
}

// Attempts adds to a sink's attempts the one in which a typed sink asks for payloads.
func (t *Tables) Attempts(n int) int {
	if t == nil {
		return n
	}
	return n + 1
}
