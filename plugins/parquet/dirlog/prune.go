package dirlog

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
)

// Prune removes the oldest files, as far as all that they hold may go. First a
// checkpoint says that what they hold is void; once that is durable they are
// removed, the oldest first. Nothing is removed that a process which dies at
// any step would still claim to hold; what it left is removed by the next
// Prune.
func (l *Log) Prune(ctx context.Context, ps []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	p := &pruner{log: l, asked: map[sdk.Stream]sdk.Prune{}, stats: map[uint64]map[sdk.Stream]rawfile.Stats{}}
	for _, a := range ps {
		p.asked[a.Stream] = a
	}
	err := p.run(ctx, dryRun)
	if err != nil {
		return nil, linklog.OpError("prune "+l.Path(), err)
	}
	out := make([]sdk.Pruned, len(ps))
	for i, a := range ps {
		out[i] = sdk.Pruned{Stream: a.Stream, RawFloor: p.floors[a.Stream], Rows: p.rows[a.Stream]}
	}
	return out, nil
}

func (p *pruner) run(ctx context.Context, dryRun bool) error {
	lock, err := parts.WhenFree(ctx, p.log.TryLock)
	if err != nil {
		return err
	}
	defer lock.Close()
	log := p.log.log
	if dryRun {
		return log.Current(ctx, func() error { return p.plan(ctx) })
	}
	if _, err := p.log.Heal(ctx); err != nil { // the plan sees no file within a merged one's range
		return err
	}
	err = log.Renew(ctx, func() (*Temp, *footer.Footer, error) {
		if err := p.plan(ctx); err != nil {
			return nil, nil, err
		}
		if !p.rises {
			return nil, nil, linklog.ErrNothing
		}
		return log.Plain(p.log.st.without(p.floors))
	})
	if err != nil {
		return err
	}
	faultpoint.Hit("prune")
	return p.log.removeBelow(ctx, p.below)
}

// without is the state as a checkpoint in which nothing is held below floors.
func (st *state) without(floors map[sdk.Stream]int64) *footer.Footer {
	c := st.Snapshot()
	for s, floor := range floors {
		c.Deltas = append(c.Deltas, st.peek(s).Pruning(floor))
	}
	after := newState()
	after.Apply(c)
	return after.whole()
}
