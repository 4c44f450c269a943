package plugins

import (
	"context"
	"math/rand/v2"
	"time"
)

// Backoff sets how long a supervisor waits before restarting a process. Zero fields
// take their defaults.
type Backoff struct {
	// First is the first delay, doubled each time up to Max.
	First, Max time.Duration
	// Healthy is how long a process must live to reset the delay to First.
	Healthy time.Duration
}

func (b Backoff) orDefault() Backoff {
	if b.First <= 0 {
		b.First = 100 * time.Millisecond
	}
	if b.Max <= 0 {
		b.Max = 15 * time.Second
	}
	if b.Healthy <= 0 {
		b.Healthy = 5 * time.Second
	}
	return b
}

// delays is one supervisor's position in its Backoff.
type delays struct {
	Backoff
	last time.Duration
}

// next returns the delay after a process with the given lifetime. Half of it is
// jitter, so that plugins that died together do not restart together.
func (d *delays) next(lived time.Duration) time.Duration {
	switch {
	case d.last == 0 || lived >= d.Healthy:
		d.last = d.First
	default:
		d.last = min(2*d.last, d.Max)
	}
	return d.last/2 + rand.N(d.last/2+1)
}

func sleep(ctx context.Context, d time.Duration) bool {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return true
	case <-ctx.Done():
		return false
	}
}
