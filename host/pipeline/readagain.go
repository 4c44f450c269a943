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

// readAgain is for a source whose positions only the store keeps.
func (p *Pipeline) readAgain(c *comparison, fenced bool) {
	if err := p.assigned.checkStartsKept(c); err != nil {
		p.assigned.dropAll()
		p.halt(err)
		return
	}
	p.noteRevokedLoss(c)
	p.assigned.acquired.outdate()
	if fenced {
		p.assigned.restartAll()
	} else {
		p.assigned.restartUncovered(c)
	}
}

// restartAll gives new epochs to the streams that run or are being started.
func (a *assignments) restartAll() {
	var streams []*stream
	for _, st := range a.streams {
		if st.run != 0 {
			st.forgetCut()
		}
		if st.run != 0 || st.starter != nil {
			streams = append(streams, st)
		}
	}
	if a.endRuns(streams...); len(streams) > 0 {
		a.start(a.source(), streams, false)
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

// noteRevokedLoss is for streams that only a new source would assign again. The current
// one stays open as long as it reads: it may have the last handle of a deleted file.
func (p *Pipeline) noteRevokedLoss(c *comparison) {
	lacking := slices.DeleteFunc(c.uncovered(c.all()), func(r acknowledged) bool { return p.assigned.stays(r.run) })
	if len(lacking) == 0 {
		return
	}
	next := "Restart twg to read what the source still has of them"
	if p.cfg.UntilCaughtUp {
		next, p.in.readAgain = "What the source still has of them is read at the end", true
	}
	p.alarm("the sink has lost records of streams that are no longer read: it was restored, or has failed over to a standby that lagged. " + next)
	p.logLacking(lacking)
	clear(p.assigned.witnesses)
}

func (e *env) logLacking(runs []acknowledged) {
	for _, s := range streamsOf(runs) {
		e.log.Error(errFellBack.Error(), "stream", s.String())
	}
}

func (p *Pipeline) reopenSource() {
	if src := p.in.current(); src != nil {
		src.fail(errFellBack)
		p.onSourceFailed(src, errFellBack, time.Now())
	}
}
