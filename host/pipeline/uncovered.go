package pipeline

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

var errFellBack = errors.New("the sink no longer holds what it has acknowledged")

// mendUncovered has the source repeat what the store has lost, or records that it cannot.
func (p *Pipeline) mendUncovered(ctx context.Context, c *comparison) error {
	switch {
	case p.cfg.deliversOnce():
		if err := p.voidUncovered(ctx, c); err == nil || sdk.KindOf(err) != sdk.KindFenced {
			return err
		}
	case p.cfg.storeManaged():
		fenced, err := p.anyFenced(ctx, c.running)
		if err == nil {
			p.box.post(func() { p.readAgain(c, fenced) })
		}
		return err
	}
	p.box.post(func() { p.assigned.restartUncovered(c) })
	return nil
}

// voidUncovered lets the runs go on: a restart would bring nothing back, and lose what is in flight.
func (e *env) voidUncovered(ctx context.Context, c *comparison) error {
	for _, r := range c.uncovered(c.running) {
		lost := c.lost(r)
		e.postAlarm(offsetstore.Forgotten(r.stream, lost[0].From, lost[len(lost)-1].Next))
		if err := e.store.Record(ctx, sdk.LaneRaw, []sdk.CoverageRecord{{Stream: r.stream, Epoch: r.epoch, Void: lost}}); err != nil {
			return fmt.Errorf("record what the sink has lost: %w", err)
		}
	}
	return nil
}

func (a *assignments) restartUncovered(c *comparison) {
	for _, r := range c.uncovered(c.running) {
		if st := a.byRun[r.run]; st != nil {
			a.log.Error(errFellBack.Error(), "stream", r.stream.String())
			st.forgetCut()
			a.restart(st, true)
		}
	}
}
