package pipeline

import (
	"context"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/test/lockstep"
)

// ListStreams leaves out every stream that it may.
func (r simRaw) ListStreams(ctx context.Context, q sdk.StreamQuery) ([]sdk.Stream, bool, error) {
	streams, err := consult(ctx, r, "streams", "", func(store sdk.RecoveryStore) ([]sdk.Stream, error) {
		all, err := store.Streams(ctx)
		if err != nil || q.Lacking == "" {
			return all, err
		}
		return lacked(ctx, store, q.Lacking, all)
	})
	return streams, false, err
}

func lacked(ctx context.Context, store sdk.RecoveryStore, lane string, all []sdk.Stream) ([]sdk.Stream, error) {
	raw, err := store.Coverage(ctx, sdk.LaneRaw, all)
	if err != nil {
		return nil, err
	}
	held, err := store.Coverage(ctx, lane, all)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(slices.Clone(all), func(s sdk.Stream) bool {
		i := slices.Index(all, s)
		return !lockstep.Lacks(held[i].Set, raw[i].Set)
	}), nil
}
