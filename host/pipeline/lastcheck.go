package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/sdk"
)

// lastCheckPatience is how long a silent store may hold up a stop that someone has asked for.
const lastCheckPatience = 2 * time.Second

// beginLastCheck asks whether the store has fallen back since the check before. finish
// fails the run if so, because whoever sees it succeed may delete its input.
func (p *Pipeline) beginLastCheck(ctx, end context.Context, c *comparison) (finish func()) {
	if p.store == nil || p.halting() {
		return func() {}
	}
	read := make(chan error, 1)
	p.wg.Go(func() { read <- p.readStoredAtStop(ctx, end, c) })
	return func() {
		var err error
		p.answerDuring(func() { err = <-read })
		if loss := p.lossIn(c, err); loss != nil {
			p.shutdown.loss = loss
			p.alarm(loss.Error())
		}
	}
}

// checkAfterSecondaries repeats the last check, since they may have taken hours.
func (p *Pipeline) checkAfterSecondaries(ctx context.Context, c *comparison) error {
	if len(p.cfg.Secondaries) == 0 || ctx.Err() != nil {
		return nil
	}
	end, cancel := context.WithTimeout(ctx, p.cfg.ShutdownTimeout)
	defer cancel()
	p.beginLastCheck(ctx, end, c)()
	p.final = p.snapshot()
	return p.shutdown.loss
}

// lossIn judges the store's answer. A fatal error may mean that its table was emptied.
func (p *Pipeline) lossIn(c *comparison, readErr error) error {
	switch {
	case readErr != nil && sdk.KindOf(readErr) == sdk.KindFatal:
		return unconfirmed(readErr)
	case readErr != nil:
		p.log.Warn("cannot check that the sink still holds what it has acknowledged", "error", readErr)
		return nil
	case c.agrees():
		return nil
	}
	p.logLacking(c.uncovered(c.all()))
	return p.explainLoss(c)
}

func unconfirmed(cause error) error {
	return fmt.Errorf("the sink does not confirm that it still holds what it has acknowledged: %w", cause)
}

// readStoredAtStop gives up when end is done, or soon after ctx is.
func (e *env) readStoredAtStop(ctx, end context.Context, c *comparison) error {
	asking, cancel := context.WithCancel(end)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastCheckPatience, cancel) })()
	err := e.readStored(asking, c)
	if err != nil && asking.Err() == nil && sdk.KindOf(err) != sdk.KindFatal {
		err = e.readStored(asking, c) // the first try may only have found its connection broken
	}
	if err != nil && asking.Err() != nil {
		return errors.New("it did not answer in time")
	}
	return err
}

func (p *Pipeline) explainLoss(c *comparison) error {
	next := "Keep the input and run twg again, which reads what the source still has"
	if p.cfg.deliversOnce() {
		next = "The source cannot send those records again"
	} else if err := p.assigned.checkStartsKept(c); err != nil && p.cfg.storeManaged() {
		return err
	}
	return fmt.Errorf("%w: it was restored, or has failed over to a standby that lagged. %s", errFellBack, next)
}
