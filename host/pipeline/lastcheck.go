package pipeline

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// lastCheckPatience is how long a silent store may hold up a stop that someone has asked for.
const lastCheckPatience = 2 * time.Second

// beginLastCheck asks whether the store has fallen back since the check before. finish
// fails the run if so, because whoever sees it succeed may delete its input.
func (p *Pipeline) beginLastCheck(ctx, end context.Context) (finish func()) {
	if p.store == nil || p.halting() {
		return func() {}
	}
	c, read := p.assigned.beginComparison(), make(chan error, 1)
	p.wg.Go(func() { read <- p.readStoredAtStop(ctx, end, c) })
	return func() {
		var err error
		p.answerDuring(func() { err = <-read })
		if err != nil {
			p.log.Warn("cannot check that the sink still holds what it has acknowledged", "error", err)
		} else if lacking := c.uncovered(c.all()); len(lacking) > 0 {
			p.logLacking(lacking)
			p.shutdown.loss = p.explainLoss(c)
			p.alarm(p.shutdown.loss.Error())
		}
	}
}

// readStoredAtStop gives up when end is done, or soon after ctx is.
func (e *env) readStoredAtStop(ctx, end context.Context, c *comparison) error {
	asking, cancel := context.WithCancel(end)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastCheckPatience, cancel) })()
	err := e.readStored(asking, c)
	if err != nil && asking.Err() == nil {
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
