package source

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// compactedFrom reports whether the leader's next record from a position on is one that x has yet
// to read. A new replica knows only the epochs that still have records, so compaction can look like a cut.
func (r *reader) compactedFrom(ctx context.Context, x *run, from int64) (bool, error) {
	batches, err := r.firstBatch(ctx, x, from)
	if err != nil {
		return false, fmt.Errorf("fetch offset %d: %w", from, err)
	}
	b, _, err := recordbatch.Split(batches)
	return err == nil && b.First >= x.next, nil
}

// forgetEpochs moves x to next without what it knows of the records below, and has the stored cursor emptied.
func (r *reader) forgetEpochs(x *run, next int64) part { return r.replaceEpochs(x, next, nil) }
