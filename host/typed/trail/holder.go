package trail

import (
	"context"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// Holder returns the function by which a gating path puts whole records into the trail.
// It is safe for concurrent use.
func (t Trail) Holder(to *Link) typed.Hold {
	turn := make(chan *Appender, 1)
	turn <- t.NewAppender(to)
	return func(ctx context.Context, b *sdk.Batch, refused []sdk.Refusal, kept bool) error {
		select {
		case a := <-turn:
			defer func() { turn <- a }()
			return a.hold(ctx, b, refused, kept)
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

func (a *Appender) hold(ctx context.Context, b *sdk.Batch, refused []sdk.Refusal, kept bool) error {
	for _, r := range refused {
		e := a.trail.refusal(b, r, time.Now(), true)
		if !kept {
			e.Event = Held
		}
		if err := a.Add(ctx, e); err != nil {
			return err
		}
	}
	return a.Flush(ctx)
}
