package offsetstore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// recallPage bounds the streams of one request to the store.
const recallPage = 8192

// Recall answers sdk.Recall. store may be nil.
func Recall(ctx context.Context, store sdk.OffsetStore, suffixes []string) ([]sdk.Recalled, error) {
	streams, err := GatedStreams(ctx, store)
	if err != nil {
		return nil, err
	}
	streams = endingIn(streams, suffixes)
	var covered []sdk.StreamCoverage
	for page := range slices.Chunk(streams, recallPage) {
		more, err := store.Coverage(ctx, sdk.LaneRaw, page)
		if err != nil {
			return nil, err
		}
		covered = append(covered, more...)
	}
	return positions(covered), nil
}

// GatedStreams fails with errors.ErrUnsupported if the store cannot list its streams. An older
// plugin's capabilities do not tell whether it can.
func GatedStreams(ctx context.Context, store sdk.OffsetStore) ([]sdk.Stream, error) {
	lister, ok := store.(sdk.StreamLister)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	streams, _, err := lister.ListStreams(ctx, sdk.StreamQuery{Gated: true})
	if err != nil && ctx.Err() == nil && sdk.KindOf(err) == sdk.KindFatal {
		return nil, fmt.Errorf("%w: %w", errors.ErrUnsupported, err)
	}
	return streams, err
}

func endingIn(streams []sdk.Stream, suffixes []string) []sdk.Stream {
	wanted, lengths := map[string]bool{}, map[int]bool{}
	for _, s := range suffixes {
		wanted[s], lengths[len(s)] = true, true
	}
	return slices.DeleteFunc(streams, func(s sdk.Stream) bool {
		name := Uncut(s.Incarnation)
		for n := range lengths {
			if n <= len(name) && wanted[name[len(name)-n:]] {
				return false
			}
		}
		return true
	})
}

// positions gives each stream the position under its latest name.
func positions(covered []sdk.StreamCoverage) []sdk.Recalled {
	slices.SortFunc(covered, func(a, b sdk.StreamCoverage) int { return cuts(a.Stream) - cuts(b.Stream) })
	latest := map[sdk.Stream]sdk.Recalled{}
	for _, c := range covered {
		c.Stream.Incarnation = Uncut(c.Stream.Incarnation)
		r := sdk.Recalled{Stream: c.Stream, Next: latest[c.Stream].Next}
		if isKnown(c.Set) {
			r.Next = c.Set.FirstHole()
		}
		latest[c.Stream] = r
	}
	return slices.Collect(maps.Values(latest))
}
