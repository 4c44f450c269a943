package reset

import (
	"context"
	"slices"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

const pageStreams = 1024

// LeftOut lists the matching streams that the store holds something of and that no step
// resets. A log's rotations have its name, so only their incarnations tell them from it.
func LeftOut(ctx context.Context, store sdk.RecoveryStore, steps []Step, matches func(sdk.Stream) bool) (left []sdk.Stream, _ error) {
	dealtWith := map[sdk.Stream]bool{}
	for _, s := range steps {
		dealtWith[uncut(s.Old)] = true
	}
	for page, err := range sdk.StreamPages(ctx, store, sdk.StreamQuery{Limit: pageStreams}) {
		if err != nil {
			return nil, err
		}
		page = slices.DeleteFunc(page, func(s sdk.Stream) bool { return !matches(s) || dealtWith[uncut(s)] })
		sets, err := lookUp(ctx, store, page)
		if err != nil {
			return nil, err
		}
		for _, s := range page {
			if heldEnd(sets[s]) > 0 && !dealtWith[uncut(s)] {
				left, dealtWith[uncut(s)] = append(left, s), true
			}
		}
	}
	return left, nil
}

func uncut(s sdk.Stream) sdk.Stream {
	s.Incarnation = offsetstore.Uncut(s.Incarnation)
	return s
}
