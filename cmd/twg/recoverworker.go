package main

import (
	"context"
	"sync"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/host/typed"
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
	job := &recovering{workerRecoverer: r, request: req, first: s, stop: stop, worker: worker}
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
