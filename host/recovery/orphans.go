package recovery

import (
	"context"
	"fmt"
	"maps"

	"github.com/twg-io/twg/sdk"
)

// Nobody raises the live floor of a stream that was reset or cut. What lies above it is
// never sent, and holds up nothing, until somebody takes the stream over.

const msgOrphans = "the sink lacks records from before a reset or truncation, and no host will send them. " +
	"Unless the reset read them again, stop the hosts and run twg recover --sink %s --orphans. If the table has had newer records by then, " +
	"that can bring deleted rows back: fill it anew afterwards, unless it has always had remember_deletes"

// warnOfOrphans tells of each such stream once.
func (r *Worker) warnOfOrphans(ctx context.Context, known []Known) error {
	orphans, err := r.findOrphans(ctx, known)
	if len(orphans) > 0 {
		r.log.Warn(fmt.Sprintf(msgOrphans, r.cfg.Lane), "stream", orphans[0].String(), "streams", len(orphans))
	}
	for _, s := range orphans {
		r.orphans[s] = true
	}
	return err
}

func (r *Worker) findOrphans(ctx context.Context, known []Known) (orphans []sdk.Stream, err error) {
	left, err := r.neverBegun(ctx, known)
	if err != nil {
		return nil, err
	}
	r.surveyed = true
	r.addOvertaken(left, known)
	for _, k := range known {
		if left[k.Stream] && !r.orphans[k.Stream] && lacksAboveFloor(k) {
			orphans = append(orphans, k.Stream)
		}
	}
	return orphans, nil
}

// neverBegun finds the streams that got a successor before any host read them for this sink.
// That successor is not among known until it has records, which is too late to warn.
// It may list all streams, so it looks only at the start, which is when a sink is added.
func (r *Worker) neverBegun(ctx context.Context, known []Known) (map[sdk.Stream]bool, error) {
	floorless := map[sdk.Stream]bool{}
	for _, k := range known {
		if !r.surveyed && k.Floors.Live == 0 && lacksAboveFloor(k) {
			floorless[k.Stream] = true
		}
	}
	if len(floorless) == 0 {
		return floorless, nil
	}
	superseded, err := r.superseded(ctx)
	maps.DeleteFunc(floorless, func(s sdk.Stream, _ bool) bool { return !superseded[s] })
	return floorless, err
}

// superseded returns all streams that have a successor.
func (r *Worker) superseded(ctx context.Context) (map[sdk.Stream]bool, error) {
	earlier := map[sdk.Stream]bool{}
	for page, err := range sdk.StreamPages(ctx, r.cfg.Store, sdk.StreamQuery{Limit: pageStreams}) {
		if err != nil {
			return nil, fmt.Errorf("list streams: %w", err)
		}
		for _, s := range page {
			r.addPredecessors(earlier, s)
		}
	}
	return earlier, nil
}

// addOvertaken adds the streams whose successors have records to send. A host that reads
// past a cut has recorded the old stream's last floor by then.
func (r *Worker) addOvertaken(to map[sdk.Stream]bool, known []Known) {
	for _, k := range known {
		if hasUnsent(k) {
			r.addPredecessors(to, k.Stream)
		}
	}
}

func (r *Worker) addPredecessors(to map[sdk.Stream]bool, s sdk.Stream) {
	for _, p := range r.cfg.Predecessors(s) {
		to[p] = true
	}
}

// lacksAboveFloor reports whether taking the stream over would give the sink more.
func lacksAboveFloor(k Known) bool {
	floor := k.Floors.Live
	k.Floors.Live = k.Raw.FirstHole()
	return floor < k.Floors.Live && len(within(k.Missing(Options{}), floor, k.Floors.Live)) > 0
}
