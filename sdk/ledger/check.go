package ledger

import (
	"slices"
	"unicode/utf8"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// CheckLane rejects a name that no secondary's lane can have.
func CheckLane(lane string) error {
	if lane == sdk.LaneOwn || lane == sdk.LaneRaw || !utf8.ValidString(lane) {
		return rejected("%q is not the name of a secondary's lane", lane)
	}
	return nil
}

// CheckRecords rejects records that are wrong whatever the store holds.
func CheckRecords(lane string, records []sdk.CoverageRecord) error {
	if lane != sdk.LaneRaw {
		if err := CheckLane(lane); err != nil {
			return err
		}
	}
	for _, r := range records {
		if lane == sdk.LaneRaw && (len(r.SetAside)+len(r.Lost) > 0 || r.LiveFloor != 0) {
			return rejected("stream %s: lane raw has no set-aside positions and no live floor, and loses nothing", r.Stream)
		}
		if lane == sdk.LaneRaw && slices.ContainsFunc(r.Void, func(v coverage.Void) bool { return v.Reason == coverage.Pruned }) {
			return rejected("stream %s: only Prune may call positions of raw pruned", r.Stream)
		}
		if err := checkPositions(r); err != nil {
			return err
		}
	}
	return nil
}

func checkPositions(r sdk.CoverageRecord) error {
	all := slices.Concat(r.Held, r.SetAside, []coverage.Interval{{Next: r.LiveFloor}})
	for _, v := range r.Void {
		all = append(all, v.Interval)
	}
	for _, i := range all {
		if !i.Empty() && !inRange(i) {
			return rejected("[%d,%d) of %s is out of range: positions lie between 0 and 2^48", i.From, i.Next, r.Stream)
		}
	}
	return nil
}

// CheckPlan rejects windows that are wrong whatever the store holds.
func CheckPlan(lane string, windows []sdk.RecoveryWindow) error {
	for _, w := range windows {
		if i := extent(w.Window); i.Empty() || !inRange(i) {
			return rejected("window [%d,%d) of %s is not a range of positions", w.From, w.Next, w.Stream)
		}
		if w.State != sdk.WindowOpen && w.State != sdk.WindowUnrecoverable {
			return rejected("window [%d,%d) of %s cannot begin as %s", w.From, w.Next, w.Stream, w.State)
		}
	}
	return CheckLane(lane)
}

func inRange(i coverage.Interval) bool { return i.From >= 0 && i.Next <= sdk.MaxPosition }

func rejected(format string, args ...any) error {
	return sdk.Errorf(sdk.KindRejected, "", format, args...)
}
