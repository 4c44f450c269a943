package source

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twg-io/twg/sdk"
)

// outOfRange makes a gap of a position that the log does not reach.
func (r *reader) outOfRange(ctx context.Context, x *run) (part, bool) {
	key := x.partition()
	first, err := listOffsets(ctx, r.client, map[partition]int64{key: atEarliest})
	last, err2 := listOffsets(ctx, r.client, map[partition]int64{key: atLatest})
	if err = cmp.Or(err, err2, first[key].err, last[key].err); err != nil {
		r.fetchAgain(x, fmt.Errorf("list offsets after an offset out of range: %w", err))
		return part{}, false
	}
	switch from, end := first[key].position, last[key].position; {
	case x.next < from:
		return r.gapAt(x, from, sdk.GapOutOfRange, "retention or a deletion has removed the records before")
	case x.next > end:
		return r.gapAt(x, end, sdk.GapOutOfRange, "the log ends before it")
	}
	return r.withinBounds(x, first[key].position)
}

// gapAt ends fetching for the run; the sender reports the gap behind what was
// fetched before.
func (r *reader) gapAt(x *run, available int64, cause sdk.GapCause, reason string) (part, bool) {
	if !r.table.stop(x) {
		return part{}, false
	}
	return part{run: x, next: x.next, gap: &sdk.Gap{
		Stream: x.stream, Run: x.id, Wanted: x.next, Available: available, Cause: cause, Reason: reason,
	}}, true
}
