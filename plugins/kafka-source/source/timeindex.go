package source

import "context"

// firstFetchWithTiers is the Fetch version that came with atEarliestLocal.
const firstFetchWithTiers = 14

// sought is a landmark with the leader epoch that it was read in.
type sought struct {
	landmark
	epoch int32
}

// worthFetching returns the last landmarks that the broker's indexes leave in doubt. Those answer
// for all partitions at once, and cost no quota of bytes. Tiered storage is too slow to be asked.
func (in *inspection) worthFetching(ctx context.Context) map[partition]sought {
	left := map[partition]sought{}
	for _, x := range in.runs {
		if m, ok := x.lastLandmark(x.next); ok && x.inspected.over != in.over {
			left[x.partition()] = sought{m, x.epochs.below(m.position + 1).last()}
		}
	}
	if in.version >= firstFetchWithTiers {
		in.sift(ctx, left, func(sought) int64 { return atEarliestLocal }, sought.isBelow)
	}
	in.sift(ctx, left, func(s sought) int64 { return max(s.timestampMS, 0) }, sought.isConfirmedBy)
	return left
}

func (s sought) isBelow(a answer) bool { return s.position < a.position }

// isConfirmedBy also takes an earlier record of the same millisecond and epoch.
func (s sought) isConfirmedBy(a answer) bool {
	return a.timestampMS == s.timestampMS && (a.position == s.position || a.position < s.position && a.epoch == s.epoch)
}

// sift lists an offset for each landmark, and deletes those that the answer settles.
func (in *inspection) sift(ctx context.Context, left map[partition]sought, at func(sought) int64, settled func(sought, answer) bool) {
	if len(left) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, metadataAttempt)
	defer cancel()
	times := map[partition]int64{}
	for p, s := range left {
		times[p] = at(s)
	}
	answers, _ := listOffsets(ctx, in.client, times) // what has none is fetched
	for p, a := range answers {
		if a.err == nil && a.position >= 0 && settled(left[p], a) {
			delete(left, p)
		}
	}
}
