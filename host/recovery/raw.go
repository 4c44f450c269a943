package recovery

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// readRaw replays one window, or those of a group. A stop ends it even while raw is
// blocked, as if the time were over, so that only the sink's answers are waited for.
func (d *delivery) readRaw(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) error {
	reading, cancel := d.r.untilStop(ctx)
	defer cancel()
	var own error
	spans, err := d.replayWindows(reading, ws, func(b *sdk.Batch) error {
		own = f(b)
		return own
	})
	switch {
	case own != nil:
		return own
	case err != nil && d.r.stopping() && ctx.Err() == nil:
		return errOutOfTime
	}
	return d.noteRead(spans, err)
}

func (d *delivery) replayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	if len(d.legs) > 1 {
		return d.r.cfg.Bulk.ReplayWindows(ctx, ws, f)
	}
	return d.r.cfg.Raw.Replay(ctx, ws[0], f)
}

func (r *Worker) untilStop(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		select {
		case <-r.cfg.Stop:
			cancel()
		case <-ctx.Done():
		}
	}()
	return ctx, cancel
}
