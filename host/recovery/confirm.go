package recovery

import (
	"context"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// A failover or a truncate after the last window fails none. So whoever is about to say that
// nothing is missing has to ask the sink once more.

const (
	confirmTries = 3
	maxRelapses  = 3
)

// Confirm checks the sink if it was sent anything since its last check. If it has lost
// rows, the next Once rebuilds them. A stop ends the check, and is no error.
func (r *Worker) Confirm(ctx context.Context) (lost bool, _ error) {
	if r.cfg.Check == nil || !r.unchecked {
		return false, nil
	}
	r.Close(ctx) // the check may need its connection
	r.waitFor("asking the sink whether it still holds what was rebuilt", time.Time{})
	defer r.waitFor("", time.Time{})
	lost, err := r.checkPatiently(ctx)
	if err != nil && !r.stopping() {
		return lost, fmt.Errorf("check that the rebuilt rows are still there: %w", err)
	}
	return lost, nil
}

func (r *Worker) checkPatiently(ctx context.Context) (lost bool, _ error) {
	for try := 1; ; try++ {
		n, err := r.check(ctx)
		lost = lost || n > 0
		if err == nil || try == confirmTries || sdk.KindOf(err) != sdk.KindRetryable || !sinksession.PauseOrStop(ctx, r.cfg.Stop, time.Duration(try)*time.Second) {
			return lost, err
		}
	}
}

// Futile returns an error once the sink seems to lose whatever it is sent. It is for
// callers that would otherwise never end.
func (r *Worker) Futile() error {
	if r.relapses < maxRelapses {
		return nil
	}
	return fmt.Errorf("sink %q has lost rows after each of %d rebuilds; find what empties or replaces it, and run this again", r.cfg.Lane, r.relapses)
}
