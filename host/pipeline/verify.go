package pipeline

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// acknowledged is what the sink has confirmed of a run, and so should still hold.
type acknowledged struct {
	run    uint64
	stream sdk.Stream
	epoch  sdk.Epoch
	held   []coverage.Interval
}

// verifyCoverage runs before a new session is sent anything. The store may have been
// restored from a backup in the meantime, and its epochs need not reveal that.
func (a *assignments) verifyCoverage(ctx context.Context, stop <-chan struct{}) error {
	if a.store == nil {
		return nil
	}
	runs, err := a.fetchAcknowledged(ctx, stop)
	if err != nil || len(runs) == 0 {
		return err
	}
	streams := make([]sdk.Stream, len(runs))
	for i, r := range runs {
		streams[i] = r.stream
	}
	sets, err := a.rawCoverage(ctx, streams)
	if err != nil {
		return err
	}
	return a.mendUncovered(ctx, runs, sets)
}

func (a *assignments) mendUncovered(ctx context.Context, runs []acknowledged, sets map[sdk.Stream]*coverage.Set) error {
	if a.cfg.deliversOnce() {
		if err := a.voidUncovered(ctx, runs, sets); err == nil || sdk.KindOf(err) != sdk.KindFenced {
			return err
		}
	}
	a.box.post(func() { a.restartUncovered(runs, sets) })
	return nil
}

// voidUncovered lets the runs go on: a restart would bring nothing back, and lose what is in flight.
func (a *assignments) voidUncovered(ctx context.Context, runs []acknowledged, sets map[sdk.Stream]*coverage.Set) error {
	for _, r := range runs {
		lost := r.lostBy(cmp.Or(sets[r.stream], &coverage.Set{}))
		if len(lost) == 0 {
			continue
		}
		a.postAlarm(offsetstore.Forgotten(r.stream, lost[0].From, lost[len(lost)-1].Next))
		if err := a.store.Record(ctx, sdk.LaneRaw, []sdk.CoverageRecord{{Stream: r.stream, Epoch: r.epoch, Void: lost}}); err != nil {
			return fmt.Errorf("record what the sink has lost: %w", err)
		}
	}
	return nil
}

func (r acknowledged) lostBy(set *coverage.Set) (lost []coverage.Void) {
	for _, i := range r.held {
		lost = append(lost, offsetstore.GapVoids(set, i.From, i.Next)...)
	}
	return lost
}

func (a *assignments) restartUncovered(runs []acknowledged, sets map[sdk.Stream]*coverage.Set) {
	for _, r := range runs {
		if st := a.byRun[r.run]; st != nil && !coversAll(sets[r.stream], r.held) {
			a.log.Error("the sink no longer holds what it has acknowledged", "stream", r.stream.String())
			st.forgetCut()
			a.restart(st, true)
		}
	}
}

// fetchAcknowledged asks the loop what each run has had confirmed.
func (a *assignments) fetchAcknowledged(ctx context.Context, stop <-chan struct{}) ([]acknowledged, error) {
	reply := make(chan []acknowledged, 1)
	a.box.post(func() {
		var out []acknowledged
		for run, st := range a.byRun {
			out = append(out, acknowledged{run, st.key, st.epoch, st.held.Clone().Held()})
		}
		reply <- out
	})
	select {
	case out := <-reply:
		return out, nil
	case <-stop:
		return nil, sinksession.ErrStopped
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func coversAll(set *coverage.Set, held []coverage.Interval) bool {
	for _, i := range held {
		if set == nil || !set.Covers(i) {
			return false
		}
	}
	return true
}
