package pipeline

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
)

// Recovery must not slow ingestion down, so it shares only the store with the live
// path: it writes through a plugin process of its own, and yields to the throttle.

// addWorkers creates a worker for each secondary that this host rebuilds.
func (sec *secondaries) addWorkers() {
	c := sec.cfg.Recovery
	for _, s := range sec.cfg.Secondaries {
		if !sec.rebuilds(s) {
			continue
		}
		w := recovery.New(recovery.Config{
			Lane: s.Name, Pipeline: sec.cfg.Name, Owner: sec.cfg.Owner, Limits: sec.cfg.Limits,
			Raw: sec.cfg.Sink.(sdk.Replayer), Store: sec.store.(sdk.RecoveryStore), Sink: sec.recoverySink(s),
			Check: sec.workerCheck(s), InOrder: recovery.InOrder(s.Recovery, s.Caps), Predecessors: offsetstore.Predecessors, Blocked: s.Tables.Blocked,
			WindowRows: cmp.Or(c.WindowRows, DefaultWindowRows), WindowDuration: cmp.Or(c.WindowDuration, DefaultWindowDuration),
			LeaseTTL: cmp.Or(c.LeaseTTL, DefaultLeaseTTL), Budget: cmp.Or(c.Budget, DefaultRecoveryBudget),
			Interval: cmp.Or(c.Interval, DefaultInterval), Attempts: s.attempts(),
			Yield: sec.throttle.yieldFor, Stop: sec.stopRecovery, Alarm: sec.postAlarm, Logger: sec.log,
		}.Between(sec.cfg.SinkCaps, s.Caps))
		sec.workers = append(sec.workers, laneWorker{w, s.Name})
	}
	sec.throttle.workers = len(sec.workers)
}

// rebuilds reports whether this host has a worker for s.
func (sec *secondaries) rebuilds(s Secondary) bool {
	_, keepsWindows := sec.store.(sdk.RecoveryStore)
	_, replays := sec.cfg.Sink.(sdk.Replayer)
	return keepsWindows && replays && sec.cfg.Role != RoleIngest && s.Recovery != nil
}

// recoverySink is liveSink for recovery, which is the live path of a sink that upserts.
func (sec *secondaries) recoverySink(s Secondary) sdk.Sink {
	use := typed.Use{Path: typed.Rebuild, Room: sec.cfg.Recovery.Budget, Alarm: sec.postAlarm}
	if s.Caps.Upserts {
		use.Path = typed.Live
	}
	return s.Tables.Wrap(s.Recovery, use)
}

func (sec *secondaries) recovers() bool { return len(sec.workers) > 0 }

// recoverUntilStopped runs the workers until ctx ends. It stands in for the loop on a
// host that never touches the source.
func (sec *secondaries) recoverUntilStopped(ctx context.Context) {
	defer sec.wg.Wait()
	work, cancel := grace.Begin(ctx, sec.cfg.gracePeriod())
	defer cancel()
	sec.startRechecks(work)
	var wg sync.WaitGroup
	for _, w := range sec.workers {
		wg.Go(func() { w.Run(work) })
	}
	ended := make(chan struct{})
	go func() { wg.Wait(); close(ended) }()
	stop := ctx.Done()
	for {
		select {
		case <-sec.box.wake:
			sec.box.serve()
		case <-stop:
			stop = nil
			close(sec.stopRecovery)
			defer time.AfterFunc(sec.cfg.ShutdownTimeout-sec.cfg.gracePeriod(), cancel).Stop()
		case <-ended:
			sec.recount(work)
			return
		}
	}
}

// recoverBacklog rebuilds what is missing now, standing in for the loop. It stops
// gracefully when ctx ends. What it cannot rebuild is reported and left for later.
func (sec *secondaries) recoverBacklog(ctx context.Context) error {
	work, cancel := grace.Begin(ctx, sec.cfg.gracePeriod())
	defer cancel()
	results := make(chan error, len(sec.workers))
	for _, w := range sec.workers {
		sec.wg.Go(func() {
			_, err := w.All(work)
			results <- err
		})
	}
	stop, failed := ctx.Done(), []error(nil)
	for range sec.workers {
		for waiting := true; waiting; {
			select {
			case <-sec.box.wake:
				sec.box.serve()
			case <-stop:
				stop = nil
				close(sec.stopRecovery)
				defer time.AfterFunc(sec.cfg.ShutdownTimeout-sec.cfg.gracePeriod(), cancel).Stop()
			case err := <-results:
				failed, waiting = append(failed, err), false
			}
		}
	}
	return errors.Join(failed...)
}

// recountTimeout is how much longer a stop may take for the sake of its summary.
const recountTimeout = time.Second

// recount brings the backlogs up to date for the final status.
func (sec *secondaries) recount(ctx context.Context) {
	ctx, cancel := context.WithTimeout(grace.Detach(ctx), recountTimeout)
	defer cancel()
	for _, w := range sec.workers {
		if err := w.Recount(ctx); err != nil {
			sec.log.Debug("the backlog was not counted a last time", "sink", w.lane, "error", err)
		}
	}
}
