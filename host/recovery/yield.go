package recovery

import (
	"context"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
)

// yieldStep is how often Config.Yield is polled.
const yieldStep = 10 * time.Millisecond

// yield gives way to a busy live path for a limited time, so recovery slows down but
// never stops.
func (r *Worker) yield(ctx context.Context, rows int) {
	if r.cfg.Yield == nil {
		return
	}
	for began := time.Now(); time.Since(began) < r.cfg.Yield(rows) && !r.stopping(); {
		if !sinksession.Pause(ctx, yieldStep) {
			return
		}
	}
}
