package main

import (
	"context"
	"fmt"
	"math"

	"github.com/twg-io/twg/sdk"
)

// adopt takes over the streams of which something lies above the live floor,
// where only an owner could deliver it, and sets their floor to raw's first hole.
func (r workerRecoverer) adopt(ctx context.Context, s *standing) error {
	var orphans []sdk.Stream
	for _, l := range s.lanes[0].streams {
		if l.lacksLiveBelow(sdk.MaxPosition) {
			orphans = append(orphans, l.stream)
		}
	}
	return r.takeOver(ctx, orphans)
}

// takeOver acquires the epochs first: from then on nobody else adds to raw.
func (r workerRecoverer) takeOver(ctx context.Context, orphans []sdk.Stream) error {
	if len(orphans) == 0 {
		return nil
	}
	// Who may not claim learns it before anything is taken from a host that lives: a
	// Parquet directory has one recovery host. There is no such window.
	none := sdk.WindowClaim{Lane: r.lane, Holder: r.owner, TTL: r.recovery.LeaseTTL, ID: math.MaxInt64}
	if _, err := r.store.ClaimWindow(ctx, none); err != nil {
		return fmt.Errorf("no stream was taken over: %w", err)
	}
	acquired, err := r.store.Acquire(ctx, r.owner, orphans)
	if err != nil {
		return err
	}
	raw, err := r.store.Coverage(ctx, sdk.LaneRaw, orphans)
	if err != nil {
		return err
	}
	holes := map[sdk.Stream]int64{}
	for _, c := range raw {
		holes[c.Stream] = c.Set.FirstHole()
	}
	records := make([]sdk.CoverageRecord, len(acquired))
	for i, a := range acquired {
		records[i] = sdk.CoverageRecord{Stream: a.Stream, Epoch: a.Epoch, LiveFloor: holes[a.Stream]}
		r.log.Info("a stream was taken over", "stream", a.Stream.String(), "from", orDash(a.Previous))
	}
	return r.store.Record(ctx, r.lane, records)
}

func (l laneStream) lacksLiveBelow(end int64) bool {
	return positions(below(l.missing, end)) > positions(below(l.missing, l.liveFloor))
}

// orphanedAgain lists the streams of which something that raw had at the start is out of reach
// once more, as when a failover has undone the takeover. What a host has added since does not count.
func (j *recovering) orphanedAgain(s *standing) (orphans []sdk.Stream) {
	for _, l := range s.lanes[0].streams {
		if i, known := j.first.index[l.stream]; j.request.orphans && known && l.lacksLiveBelow(j.first.raw[i].FirstHole()) {
			orphans = append(orphans, l.stream)
		}
	}
	return orphans
}

const maxTakeovers = 3

func (j *recovering) adoptAgain(ctx context.Context, orphans []sdk.Stream) error {
	if j.lostTakeovers++; j.lostTakeovers == maxTakeovers {
		return fmt.Errorf("the streams were taken over %d times, and the gating sink has not kept that; run this again once its server is stable", maxTakeovers)
	}
	j.log.Warn("the sink lacks records that are left to a host, as after a failover; taking their streams over")
	return j.takeOver(ctx, orphans)
}
