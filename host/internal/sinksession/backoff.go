package sinksession

import (
	"context"
	"time"
)

// Backoff is a delay that starts at 100 ms and doubles up to Max.
type Backoff struct{ Max time.Duration }

// Delay returns the pause after the given number of consecutive failures.
func (b Backoff) Delay(failures int) time.Duration {
	return min(100*time.Millisecond<<min(max(failures-1, 0), 10), b.Max)
}

// Pause waits for d. It returns false if ctx ends first.
func Pause(ctx context.Context, d time.Duration) bool { return PauseOrStop(ctx, nil, d) }

// PauseOrStop waits for d. It returns false if ctx ends or stop is closed first.
func PauseOrStop(ctx context.Context, stop <-chan struct{}, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-stop:
	case <-ctx.Done():
	}
	return false
}
