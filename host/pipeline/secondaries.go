package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/host/lane"
	"github.com/twg-io/twg/host/recovery"
)

// secondaries owns the live lanes and recovery workers of the sinks that do not gate.
// They get only what the gating sink already holds, and batches never wait for them,
// so a slow or dead secondary cannot hold up ingestion.
type secondaries struct {
	*env
	lanes        []meteredLane // one per Config.Secondaries, or none
	workers      []laneWorker
	checks       map[string]recovery.Check // for loss, by name
	throttle     throttle
	stopRecovery chan struct{}
}

type meteredLane struct {
	*lane.Lane
	meter *meter
}

type laneWorker struct {
	*recovery.Worker
	lane string
}

func newSecondaries(e *env) *secondaries {
	return &secondaries{env: e, checks: map[string]recovery.Check{}, stopRecovery: make(chan struct{})}
}

// start runs the lanes and workers until ctx ends.
func (sec *secondaries) start(ctx context.Context) {
	for _, l := range sec.lanes {
		sec.wg.Go(func() { l.Run(ctx) })
	}
	if sec.cfg.UntilCaughtUp {
		return // recovery runs afterwards, in recoverBacklog
	}
	sec.startRechecks(ctx)
	for _, w := range sec.workers {
		sec.wg.Go(func() { w.Run(ctx) })
	}
}

func (sec *secondaries) stopAwaitingStarts() { sec.eachLane((*lane.Lane).StopAwaitingStart) }

// drain stops what start began, letting the lanes and workers finish their batches until
// ctx ends.
func (sec *secondaries) drain(ctx context.Context) {
	if !sec.cfg.UntilCaughtUp {
		close(sec.stopRecovery)
	}
	sec.eachLane(func(l *lane.Lane) {
		defer sec.explainWait(l.Status().Name)()
		if err := l.Drain(ctx); err != nil {
			sec.log.Warn("the lane's last coverage was not recorded; recovery delivers it again", "error", err)
		}
	})
	for _, w := range sec.workers {
		over := sec.explainWait(w.lane)
		w.Drain(ctx)
		over()
	}
}

// explainAfter is how long a stop may wait for a secondary without saying so.
const explainAfter = 3 * time.Second

func (sec *secondaries) explainWait(sink string) (over func()) {
	done := make(chan struct{})
	sec.wg.Go(func() {
		select {
		case <-done:
		case <-time.After(explainAfter):
			sec.log.Info("the stop waits for a secondary to open or answer, or for raw to record its answers, at most until shutdown_timeout; recovery would repeat the rest", "sink", sink)
		}
	})
	return func() { close(done) }
}

func (sec *secondaries) status() []SecondaryStatus {
	out := make([]SecondaryStatus, len(sec.cfg.Secondaries))
	for i, s := range sec.cfg.Secondaries {
		out[i].Name = s.Name
		if i < len(sec.lanes) {
			out[i].Live, out[i].Measured = sec.lanes[i].Status(), sec.lanes[i].meter.read()
		}
	}
	for _, w := range sec.workers {
		for k := range out {
			if out[k].Name == w.lane {
				out[k].Backlog = w.Backlog()
			}
		}
	}
	return out
}

// reportUnanswered adds to the final status the rows that lanes sent but never had
// answered. They are an error, because nothing has rebuilt them yet.
func (sec *secondaries) reportUnanswered(final []SecondaryStatus) error {
	var errs []error
	for i, l := range sec.lanes {
		s := l.Status()
		if i < len(final) && final[i].Name == s.Name {
			final[i].Live.Unanswered = s.Unanswered
		}
		if s.Unanswered > 0 {
			errs = append(errs, fmt.Errorf("secondary sink %q was sent %d rows and did not answer within shutdown_timeout; see that it answers, and run this again", s.Name, s.Unanswered))
		}
	}
	return errors.Join(errs...)
}
