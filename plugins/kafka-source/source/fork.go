package source

import (
	"context"
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// forked reports that the log lacks m. All of it is new, unless an earlier landmark is still there.
func (r *reader) forked(ctx context.Context, x *run, m landmark) (part, bool) {
	reason := fmt.Sprintf("offset %d no longer holds the record that was read, as when the brokers are restored from a snapshot or cloned", m.position)
	if x.topicID == [16]byte{} {
		reason += ", or the topic is created anew"
	}
	for _, earlier := range slices.Backward(x.landmarksBelow(m.position)) {
		if seen, _ := r.lookAt(ctx, x, earlier); seen == sameRecord {
			return r.gapAt(x, r.sharedUntil(ctx, x, earlier), sdk.GapDiverged, reason)
		}
	}
	return r.gapAt(x, 0, sdk.GapOutOfRange, reason)
}

// sharedUntil is how far both logs have the epoch of a landmark that they share.
func (r *reader) sharedUntil(ctx context.Context, x *run, m landmark) int64 {
	shared := x.epochs.below(m.position + 1)
	theirs, err := r.endOfEpoch(ctx, x, shared.last())
	if err != nil || theirs.epoch != shared.last() || len(shared) == len(x.epochs) {
		return m.position + 1
	}
	return min(theirs.end, x.epochs[len(shared)].from)
}

// cutOrForked reports the cut that the epochs give, unless the logs already differ below it.
// If that cannot be told now, the run that begins at the cut looks again.
func (r *reader) cutOrForked(ctx context.Context, x *run, at int64) (part, bool) {
	if m, ok := x.lastLandmark(x.next); ok && m.position >= at && x.shrankWithinEpoch(at) {
		return r.forked(ctx, x, m)
	}
	if m, ok := x.lastLandmark(at); ok {
		if seen, _ := r.lookAt(ctx, x, m); seen == otherRecord {
			return r.forked(ctx, x, m)
		}
	}
	return r.gapAt(x, at, sdk.GapDiverged, "the broker's log was cut and filled anew from there on")
}

// shrankWithinEpoch reports a cut that no election explains. Records below it may be new, unless the epoch begins there.
func (x *run) shrankWithinEpoch(at int64) bool {
	last := len(x.epochs) - 1
	return x.askedEpoch == x.epochs[last].epoch && (last == 0 || at != x.epochs[last].from)
}
