package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// restPerLook keeps watching cheap: the pause is so many times as long as the last look took, and at least a second.
const restPerLook = 10

// watched runs prune, and stops it if a look fails. After one that succeeds it looks a last time.
func watched(ctx context.Context, prune func(context.Context) error, look func(ctx context.Context, last bool) error) error {
	pruning, stop := context.WithCancel(ctx)
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- prune(pruning); stop() }()
	for rest := time.Second; ; {
		select {
		case err := <-ended:
			if err != nil {
				return err
			}
			return look(ctx, true)
		case <-time.After(rest):
		}
		began := time.Now()
		if err := look(pruning, false); err != nil {
			stop()
			<-ended //nolint:errcheck // it only says that it was stopped
			return err
		}
		rest = max(time.Second, restPerLook*time.Since(began))
	}
}

// pruneWatch notices a secondary that loses what a prune relies on.
type pruneWatch struct {
	*inquiry
	began *standing
	asked []sdk.Prune // as began.streams
}

func (w pruneWatch) during(ctx context.Context, prune func(context.Context) error) error {
	if len(w.lanes) == 0 {
		return prune(ctx)
	}
	return watched(ctx, prune, w.look)
}

// look fails only for a loss: a store that is busy pruning may not answer.
func (w pruneWatch) look(ctx context.Context, last bool) error {
	var silent error
	failed := w.ask(ctx, func(sink string, err error) error {
		silent = errors.Join(silent, fmt.Errorf("sink %q: %w", sink, err))
		return nil
	})
	lane, unread := w.loser(ctx)
	if lane != "" {
		return w.f.about(w.p, fmt.Errorf("secondary sink %[1]q lost rows during the prune, and those that raw has deleted cannot be rebuilt; twg recover --sink %[1]s refills the others, and counts what is lost", lane))
	}
	if err := errors.Join(silent, failed, unread); err != nil && last {
		w.f.log.Warn("it is not known whether a secondary sink has lost rows during the prune; twg recover checks that", "error", err)
	}
	return nil
}

// loser goes by the store, since a host may have been the first to find a loss.
func (w pruneWatch) loser(ctx context.Context) (lane string, _ error) {
	ctx, cancel := w.f.limited(ctx)
	defer cancel()
	for _, l := range w.began.lanes {
		now, err := w.began.coverage(ctx, w.view, l.name)
		if err != nil {
			return "", err
		}
		if w.hasLost(l, now) {
			return l.name, nil
		}
	}
	return "", nil
}

func (w pruneWatch) hasLost(l laneStanding, now []sdk.StreamCoverage) bool {
	for i, was := range l.streams {
		going := coverage.Interval{From: w.began.floors[i], Next: w.asked[i].Below}
		if !going.Empty() && len(was.held.Without(now[i].Set.Held()).HeldWithin(going)) > 0 {
			return true
		}
	}
	return false
}
