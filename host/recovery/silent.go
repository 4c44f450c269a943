package recovery

import (
	"context"
	"sync"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
)

// minAnswerTime is the least time a secondary gets for each answer after the window's deadline.
const minAnswerTime = time.Minute

// untilSilent ends ctx, and with it the lease, or a hung sink would keep the window from every
// other host. One that is merely slow may finish: what is given up would have to be sent again.
func (d *delivery) untilSilent(ctx context.Context) (_ context.Context, end func()) {
	ctx, cancel := context.WithCancelCause(ctx)
	var watching sync.WaitGroup
	watching.Go(func() {
		for left := d.patienceLeft(); left > 0 && sinksession.Pause(ctx, left); {
			left = d.patienceLeft()
		}
		cancel(errNoAnswer)
	})
	return ctx, func() { cancel(nil); watching.Wait() }
}

func (d *delivery) patienceLeft() time.Duration {
	d.ses.mu.Lock()
	defer d.ses.mu.Unlock()
	patience := max(d.r.cfg.WindowDuration, minAnswerTime)
	return max(time.Until(d.deadline.Add(patience)), time.Until(d.ses.heldAt.Add(patience)))
}
