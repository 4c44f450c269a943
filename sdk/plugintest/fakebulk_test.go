package plugintest

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

// most is all of a request, or with the flaw "firstonly" its first element.
func most[T any](s *fakeSink, all []T) []T {
	if s.wrong("firstonly") {
		return all[:1]
	}
	return all
}

func (s *fakeSink) ClaimWindows(ctx context.Context, claims []sdk.WindowClaim) ([]sdk.RecoveryWindow, error) {
	if s.wrong("anywindow") {
		for i := range claims {
			claims[i].ID = 0
		}
	}
	return s.store().ClaimWindows(ctx, claims)
}

func (s *fakeSink) RenewWindows(ctx context.Context, leases []sdk.WindowLease, ttl time.Duration) error {
	return s.store().RenewWindows(ctx, most(s, leases), ttl)
}

func (s *fakeSink) CompleteWindows(ctx context.Context, completions []sdk.WindowCompletion) error {
	return s.store().CompleteWindows(ctx, most(s, completions))
}

func (s *fakeSink) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, _ error) {
	for _, w := range most(s, ws) {
		spans, err := s.Replay(ctx, w, f)
		if err != nil {
			return nil, err
		}
		read = append(read, spans...)
	}
	return read, nil
}
