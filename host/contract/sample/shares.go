package sample

import "github.com/twg-io/twg/sdk"

// tally sums runs up. A filled one is done, and has records.
type tally struct{ open, filled, records, bytes int }

func tallyOf(runs []*run) (t tally) {
	for _, r := range runs {
		t.records, t.bytes = t.records+len(r.records), t.bytes+r.bytes
		if !r.done() {
			t.open++
		} else if len(r.records) > 0 {
			t.filled++
		}
	}
	return t
}

func (t tally) suffices(records int) bool {
	return t.bytes >= MaxBytes || t.records >= records && (t.open == 0 || t.filled >= together)
}

// roomOfEach counts a log and its rotations as one.
func roomOfEach(resolved []sdk.Resolved) int {
	partitions := map[sdk.Stream]bool{}
	for _, r := range resolved {
		partitions[sdk.Stream{Topic: r.Stream.Topic, Partition: r.Stream.Partition}] = true
	}
	return MaxBytes / min(max(len(partitions), 1), together)
}

// shares deals out a number of records evenly, as far as the runs have them.
func shares(runs []*run, left int) []int {
	counts := make([]int, len(runs))
	for dealt := true; dealt; {
		dealt = false
		for i, r := range runs {
			if left > 0 && counts[i] < len(r.records) {
				counts[i], left, dealt = counts[i]+1, left-1, true
			}
		}
	}
	return counts
}
