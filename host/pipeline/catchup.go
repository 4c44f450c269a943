package pipeline

import (
	"context"
	"errors"
	"fmt"
)

// ErrTooManyRefused fails a run that has caught up. Nothing is left undone.
var ErrTooManyRefused = errors.New("everything is committed, but the run fails")

func (p *Pipeline) checkRefused() error {
	if err := p.cfg.Tables.CheckShare(); err != nil {
		return fmt.Errorf("%w: %w. Mend the cause and run twg refused retry, or allow this with --accept-refused", ErrTooManyRefused, err)
	}
	return nil
}

// stopIfCaughtUp implements UntilCaughtUp. A topic that will soon be readable is
// waited for. An absent one fails the run, but only after the rest is done.
func (p *Pipeline) stopIfCaughtUp() {
	if !p.cfg.UntilCaughtUp || p.leaving() || !p.caughtUp() || p.out.awaitsSession() {
		return
	}
	switch done, err := p.in.topics.doneWaiting(p.log); {
	case !done:
	case err != nil:
		p.stop(err)
	case p.in.readAgain:
		p.reopenSource()
	default:
		p.requestStop()
	}
}

// allReceived reports whether the source has delivered every stream up to its target.
func (p *Pipeline) allReceived() bool {
	return p.assigned.targetsReceived() && (p.assigned.count() > 0 || p.in.topics.noneReadable())
}

// caughtUp reports whether every stream is durable and committed up to its target.
func (p *Pipeline) caughtUp() bool {
	return p.allReceived() && p.assigned.targetsCommitted()
}

func (p *Pipeline) catchUpSecondaries(ctx context.Context) error {
	if ctx.Err() != nil || !p.secondaries.recovers() {
		return nil
	}
	err := p.secondaries.recoverBacklog(ctx)
	p.final = p.snapshot()
	return err
}
