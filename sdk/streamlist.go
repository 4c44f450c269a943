package sdk

import (
	"context"
	"iter"
	"slices"
)

// StreamLister is a RecoveryStore that can list a part of its streams. It is optional
// and needs no capability. Without it, a host reads the coverage of every stream that
// there ever was whenever it looks for something to rebuild.
type StreamLister interface {
	// ListStreams is Streams, but may leave out what q allows. If it has left out
	// streams because of q.Limit, more is true.
	ListStreams(ctx context.Context, q StreamQuery) (streams []Stream, more bool, err error)
}

// StreamQuery says which streams need not be listed. A store may ignore it.
type StreamQuery struct {
	// Lacking names a lane. A stream is not needed if that lane holds all that raw holds
	// or has pruned of it.
	Lacking string
	// Limit is how many streams are enough for one call, or 0 for all. The next call
	// names the last of them as After. Their order is the store's choice.
	Limit int
	After *Stream
	// Gated means that only the streams of LaneRaw are needed. A start waits for the answer.
	Gated bool
}

// ListStreams asks a store that may be no StreamLister.
func ListStreams(ctx context.Context, store RecoveryStore, q StreamQuery) (streams []Stream, more bool, err error) {
	if lister, ok := store.(StreamLister); ok {
		return lister.ListStreams(ctx, q)
	}
	streams, err = store.Streams(ctx)
	return streams, false, err
}

// StreamPages yields what q needs in pages of at most q.Limit, which must be positive.
// An error ends it.
func StreamPages(ctx context.Context, store RecoveryStore, q StreamQuery) iter.Seq2[[]Stream, error] {
	return func(yield func([]Stream, error) bool) {
		for q := q; ; {
			streams, more, err := ListStreams(ctx, store, q)
			if err != nil {
				yield(nil, err)
				return
			}
			for page := range slices.Chunk(streams, q.Limit) {
				if q.After = new(page[len(page)-1]); !yield(page, nil) {
					return
				}
			}
			if !more || len(streams) == 0 {
				return
			}
		}
	}
}
