package plugintest

import (
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// cornerCases are the clauses in which stores are most likely to differ.
var cornerCases = []testCase[*sinkRig]{
	{"acquire-twice", "A stream that is named twice in one Acquire gets one epoch.", fencing, sinkAcquireTwice},
	{"record-rejected", "Record rejects what only other lanes have for lane raw, a void of raw with reason pruned, and the lane without a name.", recoveryStore, sinkRecordRejected},
	{"claim-order", "The window with the fewest claims goes first, even if another is older.", recoveryStore, sinkClaimOrder},
	{"claim-watched", "A claim by id needs the current version of the lease, also of a window that is open again.", recoveryStore, sinkClaimWatched},
	{"complete-rest", "What a lane has is never unrecoverable, and no open window reaches over what is.", recoveryStore, sinkCompleteRest},
	{"withdraw", "An unrecoverable window is gone as soon as all of it is held, void or set aside.", recoveryStore, sinkWithdraw},
	{"prune-void", "Rows that were written into a void count as pruned once they are deleted; nothing is written into a void below the raw floor.", recoveryStore, sinkPruneVoid},
}

func only(from, next int64) []coverage.Interval { return []coverage.Interval{interval(from, next)} }

func voidOf(from, next int64, why coverage.Reason) []coverage.Void {
	return []coverage.Void{{Interval: interval(from, next), Reason: why}}
}

func sinkAcquireTwice(r *sinkRig) {
	r.start()
	got := r.acquire("one", streamA, streamA)
	if got[0] != got[1] {
		failf("one call gave two answers for one stream: %+v", got)
	}
	r.open().deliver(r.batchUnder(got[0].Epoch, streamA, 0, 10))
}

func sinkRecordRejected(r *sinkRig) {
	r.start()
	ctx, cancel := soon()
	defer cancel()
	for lane, records := range map[string][]sdk.CoverageRecord{
		sdk.LaneRaw: {{SetAside: only(0, 1)}, {Lost: only(0, 1)}, {LiveFloor: 1}, {Void: voidOf(0, 1, coverage.Pruned)}},
		sdk.LaneOwn: {{Held: only(0, 1)}},
	} {
		for _, c := range records {
			c.Stream, c.Epoch = streamA, r.epoch(streamA)
			if err := r.store().Record(ctx, lane, []sdk.CoverageRecord{c}); sdk.KindOf(err) != sdk.KindRejected {
				failf("record %+v in lane %q: %v, want an error of kind rejected", c, lane, err)
			}
		}
	}
	r.wantLane(sdk.LaneRaw, streamA, "held [] void [] aside []")
}

func sinkClaimOrder(r *sinkRig) {
	r.start()
	r.plan(laneClean, window(streamA, 50, 60), window(streamA, 0, 10))
	for turn, want := range []int64{50, 0, 50, 0} {
		w := r.claimed("one", time.Minute)
		if w.From != want {
			failf("claim %d got the window at %d, want the one at %d: windows that are given back take turns", turn+1, w.From, want)
		}
		r.done(w)
	}
}

func sinkClaimWatched(r *sinkRig) {
	r.start()
	r.plan(laneClean, window(streamA, 0, 10))
	watched := r.claimed("one", time.Minute)
	r.done(watched)
	r.done(r.claimed("two", time.Minute))
	if w := r.claim(sdk.WindowClaim{Holder: "three", TTL: time.Minute, ID: watched.ID, LeaseVersion: watched.LeaseVersion}); w != nil {
		failf("claimed %+v by a version of its lease that has passed", *w)
	}
}

func sinkCompleteRest(r *sinkRig) {
	r.start()
	r.plan(laneClean, window(streamA, 0, 100))
	w := r.claimed("one", time.Minute)
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, Held: only(20, 30), SetAside: only(50, 60)})
	must(r.complete(sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Unrecoverable: only(20, 60)}), "complete a window whose middle is lost")
	r.wantWindows("0[0,20)open 0[30,50)unrecoverable 0[60,100)open ")
}

func sinkWithdraw(r *sinkRig) {
	r.start()
	lost := window(streamA, 0, 30)
	lost.State = sdk.WindowUnrecoverable
	r.plan(laneClean, lost)
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, Held: only(0, 10), Void: voidOf(10, 20, coverage.Retention), SetAside: only(20, 29)})
	r.wantWindows("0[0,30)unrecoverable ")
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, SetAside: only(29, 30)})
	r.plan(laneClean, window(streamA, 20, 30)) // before anybody has listed the windows
	r.wantWindows("0[20,30)open ")
	lost.Next = 20
	r.plan(laneClean, lost) // by a planner that read the coverage too early
	r.wantWindows("0[20,30)open ")
}

func sinkPruneVoid(r *sinkRig) {
	s := r.open()
	r.record(sdk.LaneRaw, sdk.CoverageRecord{Stream: streamA, Epoch: r.epoch(streamA), Void: voidOf(0, 20, coverage.Seek)})
	s.deliver(r.full(streamA, 10, 20))
	r.wantPruned(r.prune(false, sdk.Prune{Below: 20}), 20, 10)
	s.deliver(r.full(streamA, 0, 10))
	r.holds(false)
	r.restart()
	r.wantLane(sdk.LaneRaw, streamA, "held [] void [{{0 10} seek} {{10 20} pruned}] aside []")
	r.wantFloor(laneClean, streamA, sdk.Floors{Raw: 20})
}
