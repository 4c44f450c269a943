package sdk

import (
	"context"
	"errors"
)

// Recaller is an Events that answers Recall.
type Recaller interface {
	Recall(ctx context.Context, suffixes []string) ([]Recalled, error)
}

// Recalled is a stream, named as its source would assign it. A Start would begin at Next,
// or later if writes are still on their way: even one at 0 must keep its name.
type Recalled struct {
	Stream Stream
	Next   int64
}

// Recall returns the streams that the gating sink knows and whose incarnations end in
// one of the suffixes. It is for a source that can work out only a part of an old stream's name.
// The host lists all streams for it, so ask for everything at once, and give ctx a deadline.
// The error is errors.ErrUnsupported if this host or sink can never tell.
func Recall(ctx context.Context, ev Events, suffixes []string) ([]Recalled, error) {
	if r, ok := ev.(Recaller); ok {
		return r.Recall(ctx, suffixes)
	}
	return nil, errors.ErrUnsupported
}
