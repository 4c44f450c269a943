package offsetstore

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

type listingStore struct {
	sdk.OffsetStore
	sets map[string]*coverage.Set // by incarnation
	err  error
}

func (l listingStore) ListStreams(context.Context, sdk.StreamQuery) (streams []sdk.Stream, more bool, err error) {
	for _, incarnation := range slices.Sorted(maps.Keys(l.sets)) {
		streams = append(streams, named(incarnation))
	}
	return streams, false, l.err
}

func (l listingStore) Coverage(_ context.Context, _ string, streams []sdk.Stream) (out []sdk.StreamCoverage, _ error) {
	for _, s := range streams {
		out = append(out, sdk.StreamCoverage{Stream: s, Set: l.sets[s.Incarnation]})
	}
	return out, nil
}

func TestRecallTellsWhereStreamsWouldStart(t *testing.T) {
	store := listingStore{sets: map[string]*coverage.Set{
		"hole-a": set(iv(0, 5), iv(7, 9)), "acquired-a": set(), "a-other": set(iv(0, 1)), "": set(iv(0, 1)),
		"cut-bb": set(iv(0, 50)), "cut-bb~9": set(iv(0, 90)), "cut-bb~10": set(iv(0, 10)), "cut-bb~11": set(),
	}}
	found, err := Recall(t.Context(), store, []string{"-a", "-bb"})
	slices.SortFunc(found, func(a, b sdk.Recalled) int { return int(a.Next - b.Next) })
	if want := []sdk.Recalled{{Stream: named("acquired-a")}, {Stream: named("hole-a"), Next: 5}, {Stream: named("cut-bb"), Next: 10}}; err != nil || !slices.Equal(found, want) {
		t.Errorf("got %v, %v; want %v", found, err, want)
	}
}

func TestRecallTellsAStoreThatCannotListFromOneThatIsAway(t *testing.T) {
	for name, c := range map[string]struct {
		store       sdk.OffsetStore
		unsupported bool
	}{
		"none":     {nil, true},
		"refusing": {listingStore{err: sdk.Errorf(sdk.KindFatal, "", "not implemented")}, true},
		"away":     {listingStore{err: sdk.Errorf(sdk.KindRetryable, "", "away")}, false},
	} {
		if _, err := Recall(t.Context(), c.store, []string{"a"}); err == nil || errors.Is(err, errors.ErrUnsupported) != c.unsupported {
			t.Errorf("%s: %v", name, err)
		}
	}
}
