package plugintest

import (
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

func bulk(c sdk.Capabilities) bool { return c.KeepsWindows() && c.Bulk }

func (r *sinkRig) bulk() sdk.BulkStore { return sdk.BulkOf(r.recovery(), r.caps) }

func (r *sinkRig) claimAll(lane string, ws ...sdk.RecoveryWindow) []sdk.RecoveryWindow {
	ctx, cancel := soon()
	defer cancel()
	var claims []sdk.WindowClaim
	for _, w := range ws {
		claims = append(claims, sdk.WindowClaim{Lane: lane, Holder: "many", TTL: time.Minute, ID: w.ID, LeaseVersion: w.LeaseVersion})
	}
	got, err := r.bulk().ClaimWindows(ctx, claims)
	must(err, "claim windows")
	return got
}

func sinkBulkClaim(r *sinkRig) {
	r.start()
	r.plan(laneClean, window(streamA, 0, 10), window(streamA, 10, 20), window(streamA, 20, 30), window(streamB, 0, 10))
	ws := r.windows(laneClean)
	r.claimed("one", time.Minute)
	if got := r.claimAll("other", ws...); len(got) > 0 {
		failf("claims in another lane gave %s", list(got))
	}
	got := r.claimAll(laneClean, ws[3], ws[0], ws[1])
	if list(got) != "1[0,10)claimed 0[10,20)claimed " || got[0].Holder != "many" || got[0].Fence != 1 {
		failf("claimed %+v, want those that were named and have not changed, in that order", got)
	}
	r.restart()
	r.wantWindows("0[0,10)claimed 0[10,20)claimed 0[20,30)open 1[0,10)claimed ")
}

// claimThree leases windows of which raw holds all.
func (r *sinkRig) claimThree() []sdk.RecoveryWindow {
	s := r.open()
	s.deliver(r.full(streamA, 0, 20), r.full(streamB, 0, 10))
	r.plan(laneClean, window(streamA, 0, 10), window(streamA, 10, 20), window(streamB, 0, 10))
	ws := r.claimAll(laneClean, r.windows(laneClean)...)
	if len(ws) != 3 {
		failf("claimed %s, want three windows", list(ws))
	}
	return ws
}

func sinkBulkRenew(r *sinkRig) {
	ws := r.claimThree()
	ctx, cancel := soon()
	defer cancel()
	leases := []sdk.WindowLease{{ID: ws[0].ID, Fence: ws[0].Fence}, {ID: ws[2].ID, Fence: ws[2].Fence}}
	must(r.bulk().RenewWindows(ctx, leases, time.Minute), "renew leases")
	for i, w := range r.windows(laneClean) {
		if renewed := w.LeaseVersion != ws[i].LeaseVersion; renewed != (i != 1) {
			failf("window %s has version %d after %d, and all but the second were renewed", list(ws[i:i+1]), w.LeaseVersion, ws[i].LeaseVersion)
		}
	}
	leases[1].Fence++
	if err := r.bulk().RenewWindows(ctx, leases, time.Minute); sdk.KindOf(err) != sdk.KindFenced {
		failf("renewals of which one has another fence: %v, want an error of kind fenced", err)
	}
}

func sinkBulkComplete(r *sinkRig) {
	ws := r.claimThree()
	ctx, cancel := soon()
	defer cancel()
	upTo := func(w sdk.RecoveryWindow, next int64) sdk.WindowCompletion {
		return sdk.WindowCompletion{ID: w.ID, Fence: w.Fence, Done: []coverage.Interval{interval(w.From, next)}}
	}
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, Held: []coverage.Interval{interval(0, 20)}})
	r.record(laneClean, sdk.CoverageRecord{Stream: streamB, Held: []coverage.Interval{interval(0, 4)}})
	if err := r.bulk().CompleteWindows(ctx, []sdk.WindowCompletion{upTo(ws[2], 10)}); sdk.KindOf(err) != sdk.KindRejected {
		failf("a completion of what the lane lacks: %v, want an error of kind rejected", err)
	}
	stale := upTo(ws[0], 10)
	stale.Fence++
	must(r.bulk().CompleteWindows(ctx, []sdk.WindowCompletion{stale, upTo(ws[1], 20), upTo(ws[2], 4)}), "complete windows")
	r.restart()
	r.wantWindows("0[0,10)claimed 1[4,10)open ")
}

func sinkBulkReplay(r *sinkRig) {
	s := r.open()
	s.deliver(r.full(streamA, 30, 40), r.batch(streamB, 0, 20, plain(3, 15)))
	s.deliver(r.full(streamA, 0, 10), r.batch(streamA, 50, 60, nil))
	windows := []sdk.Window{{Stream: streamB, From: 10, Next: 99}, {Stream: streamA, From: 5, Next: 35}, {Stream: streamUnknown, Next: 9}, {Stream: streamA, From: 38, Next: 55}}
	got, read := r.replayAll(windows)
	for i, w := range windows {
		want := r.replay(w.Stream, w.From, w.Next)
		if got[i].read != want.read || joined(read[i]) != want.read || fmt.Sprint(got[i]) != fmt.Sprint(want) {
			failf("window %d gave %s with %d records and is said to be read as %s; by itself it gives %s with %d",
				i, got[i].read, len(got[i].recs), joined(read[i]), want.read, len(want.recs))
		}
	}
}

// replayAll returns, for each window, what its batches have and what is said to be read.
func (r *sinkRig) replayAll(windows []sdk.Window) ([]replayed, [][]sdk.Span) {
	ctx, cancel := soon()
	defer cancel()
	got, given, said := make([]replayed, len(windows)), make([][]sdk.Span, len(windows)), make([][]sdk.Span, len(windows))
	read, err := r.bulk().ReplayWindows(ctx, windows, func(b *sdk.Batch) error {
		i := windowOf(windows, b.Spans...)
		given[i] = append(given[i], b.Spans...)
		got[i].read = joined(given[i])
		return got[i].add(b, windows[i].Stream)
	})
	must(err, "replay windows")
	for _, s := range read {
		said[windowOf(windows, s)] = append(said[windowOf(windows, s)], s)
	}
	return got, said
}

func windowOf(windows []sdk.Window, spans ...sdk.Span) int {
	for i, w := range windows {
		if len(spans) == 1 && spans[0].Stream == w.Stream && spans[0].From >= w.From && spans[0].Next <= w.Next {
			return i
		}
	}
	failf("a replay gave %+v, want one span that lies in a window", spans)
	return 0
}
