package pipeline

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// unresolvedError means that the source has not said where these streams begin.
type unresolvedError struct {
	error
	streams map[sdk.Stream]bool
}

func (e unresolvedError) Unwrap() error { return e.error }

// resolve asks the source in a single request, and fails unless every query is answered.
func (s *starter) resolve(ctx context.Context, queries []sdk.Query) (map[sdk.Stream]int64, error) {
	got, err := s.src.reader.Resolve(ctx, queries)
	positions, missing := map[sdk.Stream]int64{}, map[sdk.Stream]bool{}
	for _, r := range got {
		positions[r.Stream] = r.Position
	}
	failure := err
	for _, q := range queries {
		if at, ok := positions[q.Stream]; err != nil || !ok || at < 0 {
			missing[q.Stream] = true
			failure = cmp.Or(failure, fmt.Errorf("the source gave none for %s", q.Stream))
		}
	}
	if failure != nil {
		return nil, unresolvedError{sourceError{failure}, missing}
	}
	return positions, nil
}
