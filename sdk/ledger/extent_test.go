package ledger

import (
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func TestALaneLacksOnlyWhatRawOnceHeld(t *testing.T) {
	stream := sdk.Stream{Topic: "orders"}
	pruned, expired, held := coverage.Interval{Next: 10}, coverage.Interval{From: 10, Next: 20}, coverage.Interval{From: 20, Next: 30}
	var s State
	s.Apply(Change{Deltas: []Delta{
		{Key: RawKey(stream), Held: []coverage.Interval{held}, Void: []coverage.Void{
			{Interval: pruned, Reason: coverage.Pruned}, {Interval: expired, Reason: coverage.Retention}}},
		{Key: Key{"complete", stream}, Held: []coverage.Interval{pruned, held}},
		{Key: Key{"late", stream}, Held: []coverage.Interval{held}},
		{Key: Key{"behind", stream}, Held: []coverage.Interval{pruned}},
	}})
	for lane, want := range map[string]int{"complete": 0, "late": 1, "behind": 1, "new": 1} {
		if got := s.Lacked(lane, s.RawExtents()); len(got) != want {
			t.Errorf("lane %s lacks %v, want %d streams", lane, got, want)
		}
	}
}
