package pipeline

import (
	"context"
	"fmt"
	"time"
)

// lastCheckPatience is how long a silent store may hold up a stop that someone has asked for.
const lastCheckPatience = 2 * time.Second

// checkAtStop fails a run whose store has fallen back since it was last asked: whoever
// sees the run succeed may delete its input. It gives up when end is done.
func (p *Pipeline) checkAtStop(ctx, end context.Context, c *comparison) error {
	if p.store == nil {
		return nil
	}
	asking, cancel := context.WithCancel(end)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(lastCheckPatience, cancel) })()
	err := p.readStored(asking, c)
	if err != nil && asking.Err() == nil {
		err = p.readStored(asking, c) // the first try may only have found its connection broken
	}
	if err != nil {
		p.log.Warn("cannot check that the sink still holds what it has acknowledged", "error", err)
		return nil
	}
	return p.reportLost(c)
}

func (p *Pipeline) reportLost(c *comparison) error {
	lacking := c.uncovered(c.all())
	if len(lacking) == 0 {
		return nil
	}
	p.logLacking(lacking)
	next := "Keep the input and run twg again, which reads what the source still has"
	if p.cfg.deliversOnce() {
		next = "The source cannot send those records again"
	}
	return fmt.Errorf("%w: it was restored, or has failed over to a standby that lagged. %s", errFellBack, next)
}
