package pipeline

import (
	"context"
	"errors"
	"time"

	"github.com/twg-io/twg/sdk"
)

var errDrainTimeout = errors.New("a fifth of shutdown_timeout has passed: raise it if the sink was working and the senders had finished")

// requestStop begins a stop without an error. A stop takes no more batches, so a
// source that cannot read them again is drained first.
func (p *Pipeline) requestStop() {
	switch src := p.in.current(); {
	case p.leaving():
	case p.cfg.SourceCaps.Drains && src != nil:
		p.shutdown.since = time.Now()
		p.wg.Go(func() { p.drainSource(src) })
	default:
		p.stop(nil)
	}
}

// drainSource leaves most of the time to the sinks. The stop is posted behind the last batch.
func (e *env) drainSource(src *source) {
	ctx, cancel := context.WithTimeoutCause(src.life, e.cfg.ShutdownTimeout/5, errDrainTimeout)
	defer cancel()
	if err := src.drain(ctx); err != nil {
		e.log.Warn("the source was not read to its end; any records that it still holds are lost", "error", err)
	}
	e.box.post(func() { e.stop(nil) })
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
