// Package sinksession runs the life cycle of a session with a sink: open, write,
// close, back off, open again. The gating path, the live lanes and recovery share
// it, and decide for themselves what to write and what a receipt means.
package sinksession

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"time"
)

// ErrStopped ends a session, and the loop around it, on request.
var ErrStopped = errors.New("stopped")

// HealthyAfter is how long a session that makes nothing durable must last to reset the backoff.
const HealthyAfter = 30 * time.Second

// Loop repeats work on a sink and backs off while it fails.
type Loop struct {
	Backoff Backoff
	// Stop ends the loop during a pause. It may be nil.
	Stop <-chan struct{}
	// OnRetry is called after each failed round, before the pause.
	OnRetry func(err error, delay time.Duration)
}

// Round is the result of one pass through a Loop.
type Round struct {
	OK       bool
	Idle     time.Duration // the pause after a round that is OK
	Err      error         // why it is not OK
	Progress bool          // it got somewhere before it failed, which resets the backoff
}

// Run calls round until ctx ends or the loop is stopped.
func (l Loop) Run(ctx context.Context, round func() Round) {
	for failures := 0; ctx.Err() == nil; {
		r := round()
		if errors.Is(r.Err, ErrStopped) || ctx.Err() != nil {
			return
		}
		if r.OK || r.Progress {
			failures = 0
		}
		delay := r.Idle
		if !r.OK {
			failures++
			delay = l.Backoff.Delay(failures)
			l.OnRetry(r.Err, delay)
		}
		if delay > 0 && !PauseOrStop(ctx, l.Stop, delay) {
			return
		}
	}
}

// KeepOpen runs one session after another. serve opens a session with the given
// id, and returns whether it made anything durable and why it ended.
func (l Loop) KeepOpen(ctx context.Context, serve func(id uint64) (wrote bool, _ error)) {
	id := RandomID()
	l.Run(ctx, func() Round {
		id++
		began := time.Now()
		wrote, err := serve(id)
		return Round{Err: err, Progress: wrote || time.Since(began) > HealthyAfter}
	})
}

// RandomID returns a number to count sessions or runs up from, so that no two
// processes use the same ids.
func RandomID() uint64 {
	var b [8]byte
	rand.Read(b[:]) // never fails
	return binary.BigEndian.Uint64(b[:]) >> 2
}
