package pipeline

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/sdk"
)

var (
	errDrainTimeout = errors.New("its share of shutdown_timeout has passed: raise that if the senders had finished")
	errDrainHeldUp  = errors.New("the sink was away for too much of shutdown_timeout to read the source to its end; any records that the source still held are lost")
)

// sourceDrain is the part of a stop in which the source delivers what it still has.
type sourceDrain struct {
	timer  *time.Timer // ends it; nil unless it is under way
	heldUp bool        // the sink has cost it some of its time
}

// requestStop begins a stop without an error. A stop takes no more batches, so a
// source that cannot read them again is drained first.
func (p *Pipeline) requestStop() {
	switch src := p.in.current(); {
	case p.leaving():
	case p.cfg.SourceCaps.Drains && src != nil:
		p.drainSource(src)
	default:
		p.stop(nil)
	}
}

// drainSource leaves most of the time to the sinks. The stop is posted behind the last batch.
func (p *Pipeline) drainSource(src *source) {
	ctx, cancel := context.WithCancelCause(src.life)
	p.shutdown.since = time.Now()
	p.drain.timer = time.AfterFunc(p.cfg.ShutdownTimeout/5, func() { cancel(errDrainTimeout) })
	p.wg.Go(func() {
		defer cancel(nil)
		err := src.drain(ctx)
		p.box.post(func() { p.onSourceDrained(err) })
	})
}

// extendDrain counts the drain's fifth from when the sink can take records, up to three fifths in all.
func (p *Pipeline) extendDrain() {
	if p.drain.timer == nil || !p.sinkHoldsUpDrain() {
		return
	}
	fifth := p.cfg.ShutdownTimeout / 5
	left := 3*fifth - time.Since(p.shutdown.since)
	p.drain.heldUp = left < fifth
	p.drain.timer.Reset(min(fifth, left))
}

// sinkHoldsUpDrain reports whether the sink fails, or is silent while the budget is used up.
func (p *Pipeline) sinkHoldsUpDrain() bool {
	silent := time.Since(p.out.totals.lastDurable) > p.cfg.ShutdownTimeout/20
	return !p.out.isOpen() || p.health.writes.failures > 0 || !p.assigned.allStarted() ||
		silent && !p.out.empty() && (p.health.paused() || p.health.usedUp())
}

func (p *Pipeline) onSourceDrained(err error) {
	p.drain.timer.Stop()
	p.drain.timer = nil
	if err != nil && p.drain.heldUp {
		p.shutdown.loss = errDrainHeldUp
	} else if err != nil {
		p.log.Warn("the source was not read to its end; any records that it still holds are lost", "error", err)
	}
	p.stop(nil)
}

// drain waits for a source that is still opening, since that may have taken records already.
func (s *source) drain(ctx context.Context) error {
	select {
	case <-s.opened:
		return s.reader.(sdk.Drainer).Drain(ctx)
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}
