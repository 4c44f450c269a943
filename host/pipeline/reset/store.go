package reset

import (
	"context"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// storeNames are the names under which a host would read the streams now.
func storeNames(ctx context.Context, store sdk.OffsetStore, offers []Offer) (streams []sdk.Stream, err error) {
	var as []sdk.Assignment
	for _, o := range offers {
		as = append(as, o.Assignment)
	}
	names, err := offsetstore.Names(as, func(s []sdk.Stream) (map[sdk.Stream]*coverage.Set, error) { return lookUp(ctx, store, s) })
	for _, n := range names {
		streams = append(streams, n.Stream)
	}
	return streams, err
}

// lookUp returns raw's coverage, with a set for every stream.
func lookUp(ctx context.Context, store sdk.OffsetStore, streams []sdk.Stream) (map[sdk.Stream]*coverage.Set, error) {
	sets := map[sdk.Stream]*coverage.Set{}
	for _, s := range streams {
		sets[s] = &coverage.Set{}
	}
	got, err := store.Coverage(ctx, sdk.LaneRaw, streams)
	for _, c := range got {
		if c.Set != nil {
			sets[c.Stream] = c.Set
		}
	}
	return sets, err
}

func acquire(ctx context.Context, store sdk.OffsetStore, owner string, streams []sdk.Stream) (map[sdk.Stream]sdk.Epoch, error) {
	epochs := map[sdk.Stream]sdk.Epoch{}
	got, err := store.Acquire(ctx, owner, streams)
	for _, a := range got {
		epochs[a.Stream] = a.Epoch
	}
	return epochs, err
}
