package pipeline

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// writeHealth tracks consecutive failures of the gating sink's writes and sessions.
type writeHealth struct {
	failures     int
	err          error // the latest one
	failingSince time.Time
	lastFailure  time.Time // survives reset
}

func (w *writeHealth) fail(err error) {
	w.failures++
	w.err, w.lastFailure = err, time.Now()
	if w.failingSince.IsZero() {
		w.failingSince = w.lastFailure
	}
}

// reset ends a series of failures: a write has worked, or nothing is left to write.
func (w *writeHealth) reset() { *w = writeHealth{lastFailure: w.lastFailure} }

// noteReceipt counts a receipt and logs when refusals begin and end.
func (h *health) noteReceipt(outcomes []sdk.Outcome, rewinding bool) {
	before := h.writes.failures
	h.countOutcomes(outcomes, rewinding)
	switch now := h.writes.failures; {
	case before == 0 && now > 0:
		h.log.Warn("the sink refuses what it was sent; retrying until it accepts", "error", h.writes.err)
	case before > 0 && now == 0:
		h.log.Info("the sink takes writes again", "failed", before)
	}
}

// countOutcomes treats a receipt as a success if any part is durable. Refusals during
// a rewind do not count, because they only follow from the one that began it.
func (h *health) countOutcomes(outcomes []sdk.Outcome, rewinding bool) {
	refused := -1
	for i := range outcomes {
		switch outcomes[i].Kind {
		case sdk.Durable:
			h.writes.reset()
			h.progressed = true
			h.budget.Acked()
			return
		case sdk.Retryable:
			if !rewinding && !typed.Routine(outcomes[i]) {
				refused = i
			}
		}
	}
	if refused >= 0 {
		h.writes.fail(fmt.Errorf("the sink refuses %s for now: %s", outcomes[refused].Stream, outcomes[refused].Reason))
	}
}
