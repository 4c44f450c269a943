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

// pause waits for d. It returns false if ctx ends first.
func pause(ctx context.Context, d time.Duration) bool { return sinksession.Pause(ctx, d) }
