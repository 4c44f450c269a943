// Package grace bounds the last calls of work that was told to end, such as closing
// a session or recording coverage, by one period for all of them together.
package grace

import (
	"context"
	"time"
)

type overKey struct{}

// Begin returns a context that only cancel ends. What is detached from it ends
// period later.
func Begin(parent context.Context, period time.Duration) (_ context.Context, cancel func()) {
	parent = context.WithoutCancel(parent)
	over, end := context.WithCancel(parent)
	ctx, stop := context.WithCancel(context.WithValue(parent, overKey{}, over))
	return ctx, func() {
		stop()
		time.AfterFunc(period, end)
	}
}

// Detach returns a context that outlives ctx, but not its grace period, if it has one.
func Detach(ctx context.Context) context.Context {
	if over, ok := ctx.Value(overKey{}).(context.Context); ok {
		return context.WithValue(over, overKey{}, over)
	}
	return context.WithoutCancel(ctx)
}
