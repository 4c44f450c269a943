package plugintest

import (
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// listed returns all pages together.
func (r *sinkRig) listed(q sdk.StreamQuery) (out []sdk.Stream) {
	ctx, cancel := soon()
	defer cancel()
	for page, err := range sdk.StreamPages(ctx, r.recovery(), q) {
		must(err, "list streams")
		if slices.Contains(out, page[0]) {
			failf("%s is listed again after %v", page[0], out)
		}
		out = append(out, page...)
	}
	return out
}

func (r *sinkRig) wantLacking(why string) {
	if !slices.Contains(r.listed(sdk.StreamQuery{Lacking: laneClean, Limit: 1}), streamA) {
		failf("%s is not listed as lacking, although %s", streamA, why)
	}
}

func sinkStreamPages(r *sinkRig) {
	r.start()
	r.acquire("one", streamA, streamB)
	if got := r.listed(sdk.StreamQuery{Limit: 1}); len(got) != 2 {
		failf("pages of one stream gave %v, want the two that were acquired", got)
	}
}

func sinkStreamsLacking(r *sinkRig) {
	r.open().deliver(r.full(streamA, 0, 20))
	r.record("other", sdk.CoverageRecord{Stream: streamA, Held: []coverage.Interval{interval(0, 20)}})
	r.wantLacking("only another lane holds it")
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, Held: []coverage.Interval{interval(0, 5), interval(6, 20)}})
	r.wantLacking("the lane has a hole")
	r.record(laneClean, sdk.CoverageRecord{Stream: streamA, SetAside: []coverage.Interval{interval(5, 6)}})
	r.wantLacking("a position is only set aside")
	r.wantPruned(r.prune(false, sdk.Prune{Below: 20}), 20, 20)
	r.wantLacking("raw has pruned a position that the lane does not hold")
}
