package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// anyFenced tries the runs' epochs with empty records.
func (e *env) anyFenced(ctx context.Context, runs []acknowledged) (bool, error) {
	if len(runs) == 0 || !e.cfg.SinkCaps.Fencing {
		return false, nil
	}
	probes := make([]sdk.CoverageRecord, len(runs))
	for i, r := range runs {
		probes[i] = sdk.CoverageRecord{Stream: r.stream, Epoch: r.epoch}
	}
	err := e.store.Record(ctx, sdk.LaneRaw, probes)
	if err != nil && sdk.KindOf(err) != sdk.KindFenced {
		return false, fmt.Errorf("check which epochs the sink has lost: %w", err)
	}
	return err != nil, nil
}

// readAgain is for a source whose positions only the store keeps. It stays open if that
// will do, because it may have the last handle of a deleted file.
func (p *Pipeline) readAgain(c *comparison, fenced bool) {
	if err := p.assigned.checkStartsKept(c); err != nil {
		p.assigned.dropAll()
		p.halt(err)
		return
	}
	lacking := c.uncovered(c.all())
	p.assigned.acquired.outdate()
	if fenced || slices.ContainsFunc(lacking, func(r acknowledged) bool { return !p.assigned.stays(r.run) }) {
		p.startOver(streamsOf(lacking))
	} else {
		p.assigned.restartUncovered(c)
	}
}

// checkStartsKept fails if "latest" would be resolved again, to a position behind what was lost.
func (a *assignments) checkStartsKept(c *comparison) error {
	for _, r := range c.running {
		if st := a.byRun[r.run]; st != nil && st.assignment.Initial == sdk.StartLatest && !c.knows(r.stream) {
			return fmt.Errorf("%w, nor where %s began: it was restored, or has failed over to a standby that lagged. "+
				"Start again from a point before the latest record, or all up to then is skipped", errFellBack, r.stream)
		}
	}
	return nil
}

// stays reports whether a run has neither ended nor is being revoked.
func (a *assignments) stays(run uint64) bool {
	return a.isRunning(run) && !slices.ContainsFunc(a.revokes, func(r *revoke) bool { return slices.Contains(r.runs, run) })
}

// startOver does what a restart of the host would: a new source assigns all that it has.
func (p *Pipeline) startOver(lacking []sdk.Stream) {
	p.alarm(errFellBack.Error() + ": it was restored, or has failed over to a standby that lagged. What the source still has is read again, and the rest is lost")
	for _, s := range lacking {
		p.log.Error(errFellBack.Error(), "stream", s.String())
	}
	clear(p.assigned.witnesses)
	if src := p.in.current(); src != nil {
		src.fail(errFellBack)
		p.onSourceFailed(src, errFellBack, time.Now()) // at once, or the session would be sent batches with lost epochs
	}
}
