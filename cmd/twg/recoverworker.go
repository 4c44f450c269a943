package main

import (
	"context"
	"fmt"
	"math"
	"sync"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// workerRecoverer is the product's recoverer.
type workerRecoverer struct{ recoverParts }

func newRecoverer(p recoverParts) recoverer { return workerRecoverer{p} }

// Recover implements recoverer. A second signal ends the process, so a graceful
// stop needs no time limit of its own.
func (r workerRecoverer) Recover(ctx context.Context, req recoverRequest, progress func(recoverResult)) (recoverResult, error) {
	stop := make(chan struct{})
	defer context.AfterFunc(ctx, func() { close(stop) })()
	worker := r.worker(stop)
	// The sink is asked what it holds before anybody says that it has everything.
	if err := worker.CheckIfDue(ctx); err != nil {
		return recoverResult{}, err
	}
	s, err := r.standing(ctx, req)
	if err != nil || len(s.streams) == 0 {
		return recoverResult{}, err
	}
	if req.orphans {
		if err := r.adopt(ctx, s); err != nil {
			return recoverResult{}, err
		}
	}
	work := context.WithoutCancel(ctx)
	job := &recovering{workerRecoverer: r, request: req, streams: s.streams, stop: stop, worker: worker}
	shown, end := context.WithCancel(work)
	var wg sync.WaitGroup
	wg.Go(func() { job.report(shown, progress) })
	err = job.run(work)
	end()
	wg.Wait()
	result, more := job.result(work)
	if err == nil {
		err = more
	}
	return result, err
}

func (r workerRecoverer) alarm(text string) { r.log.Error("ALARM: " + text) }

func (r workerRecoverer) standing(ctx context.Context, req recoverRequest) (*standing, error) {
	return readStanding(ctx, r.store, []string{r.lane}, req.streams)
}

func (r workerRecoverer) worker(stop <-chan struct{}) *recovery.Worker {
	c := r.recovery
	sink := r.tables.Wrap(r.sink, typed.Use{Path: typed.Rebuild, Room: c.Budget})
	return recovery.New(recovery.Config{
		Lane: r.lane, Pipeline: r.pipeline, Owner: r.owner, Raw: r.raw, Store: r.store, Sink: sink, Limits: r.limits,
		InOrder: recovery.InOrder(r.sink, r.caps), Predecessors: offsetstore.Predecessors, Blocked: r.tables.Blocked,
		WindowRows: c.WindowRows, WindowDuration: c.WindowDuration, LeaseTTL: c.LeaseTTL, Budget: c.Budget, Interval: c.Interval,
		Attempts: r.tables.Attempts(r.attempts), Stop: stop, Logger: r.log,
		Check: recovery.Checker(r.store, r.lane, r.sink, r.caps, r.alarm), Alarm: r.alarm,
	}.Between(r.rawCaps, r.caps))
}

// adopt takes over the streams of which something lies above the live floor,
// where only an owner could deliver it, and sets their floor to raw's first
// hole. The epoch comes first: from then on nobody else adds to raw.
func (r workerRecoverer) adopt(ctx context.Context, s *standing) error {
	var orphans []sdk.Stream
	for _, l := range s.lanes[0].streams {
		if positions(l.missing) > positions(below(l.missing, l.liveFloor)) {
			orphans = append(orphans, l.stream)
		}
	}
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
