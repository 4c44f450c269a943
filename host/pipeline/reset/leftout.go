package reset

import (
	"context"
	"errors"
	"slices"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

const pageStreams = 8192

// LeftOut lists the matching streams that the store knows and that no step resets, if it can tell.
// Of those that share a step's name, as a log's rotations do, only the ones that have rows count.
func LeftOut(ctx context.Context, store sdk.OffsetStore, steps []Step, matches func(sdk.Stream) bool) (left []sdk.Stream, _ error) {
	known, err := offsetstore.GatedStreams(ctx, store)
	if errors.Is(err, errors.ErrUnsupported) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	done, named := map[sdk.Stream]bool{}, map[sdk.Stream]bool{}
	for _, s := range steps {
		done[uncut(s.Old)], named[nameOf(s.Old)] = true, true
	}
	known = slices.DeleteFunc(known, func(s sdk.Stream) bool { return !matches(s) || done[uncut(s)] })
	for page := range slices.Chunk(known, pageStreams) {
		sets, err := lookUp(ctx, store, page)
		if err != nil {
			return nil, err
		}
		for _, s := range page {
			if !done[uncut(s)] && (!named[nameOf(s)] || heldEnd(sets[s]) > 0) {
				left, done[uncut(s)] = append(left, s), true
			}
		}
	}
	return left, nil
}

func nameOf(s sdk.Stream) sdk.Stream { return sdk.Stream{Topic: s.Topic, Partition: s.Partition} }

func uncut(s sdk.Stream) sdk.Stream {
	s.Incarnation = offsetstore.Uncut(s.Incarnation)
	return s
}
