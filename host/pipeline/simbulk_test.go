package pipeline

import (
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A bulk call is a series of single ones here, so it can fail at any of them.

func (r simRaw) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) (out []sdk.RecoveryWindow, _ error) {
	for _, c := range claims {
		w, err := r.ClaimWindow(ctx, c)
		if err != nil {
			return nil, err
		}
		if w != nil {
			out = append(out, *w)
		}
	}
	return out, nil
}

func (r simRaw) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	for _, l := range leases {
		if _, err := r.RenewWindow(ctx, l.ID, l.Fence, ttl); err != nil {
			return err
		}
	}
	return nil
}

func (r simRaw) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	for _, c := range completions {
		if err := r.CompleteWindow(ctx, c); err != nil && sdk.KindOf(err) != sdk.KindFenced {
			return err
		}
	}
	return nil
}

func (r simRaw) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	if err := r.store(ctx, "replay group", ws[0].Stream.String(), func() { r.h.s.step("group replayed", r.h.name, nil, int64(len(ws)), 0) }); err != nil {
		return nil, err
	}
	return replayEach(ctx, r, ws, f)
}

// replayEach begins with the last window, since no order is promised.
func replayEach(ctx context.Context, raw sdk.Replayer, ws []sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, _ error) {
	for _, w := range slices.Backward(ws) {
		spans, err := raw.Replay(ctx, w, f)
		if err != nil {
			return nil, err
		}
		read = append(read, spans...)
	}
	return read, nil
}
