package pipeline

import (
	"context"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
)

// The source is closed and reopened with the same timing as a sink.
const (
	closeTimeout = sinksession.CloseTimeout
	healthyAfter = sinksession.HealthyAfter
)

const longestPause = 10 * time.Second

// backoff is the pause after n failures in a row: 100 ms doubling to longestPause.
func backoff(n int) time.Duration {
	return sinksession.Backoff{Max: longestPause}.Delay(n)
}

// sinkBackoff is for the gating sink. Where a stop waits for that, it must not sleep through its return.
func (c *Config) sinkBackoff() sinksession.Backoff {
	if c.deliversOnce() {
		return sinksession.Backoff{Max: min(longestPause, max(c.ShutdownTimeout/10, backoff(1)))}
	}
	return sinksession.Backoff{Max: longestPause}
}

// pause waits for d. It returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool { return sinksession.Pause(ctx, d) }
