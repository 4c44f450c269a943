package sink

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/typedtable"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
	"github.com/twg-io/twg/sdk/table"
)

// typedTx is one transaction on typed tables.
type typedTx struct {
	tx
	inOrder   bool
	contracts []sdk.Contract
	pieces    []*typedtable.Piece
	ofPart    map[*sinkkit.Part][]*typedtable.Piece
	// early are the spans that have come before their turn or must be cut anew, with the reason.
	early map[*sinkkit.Part]string
	// lost is as in lane.build.
	lost map[pgstore.Claim]string
	kept typedtable.Kept
}

// plan decides what is written of the jobs. A secondary reads its coverage each
// time, because other sessions write the same streams. A gating sink looks again
// only at a gap, which the host may have recorded as void meanwhile.
func (l *typedLane) plan(ctx context.Context, jobs []*sinkkit.Job) (*typedTx, error) {
	t, err := l.planAfterRefresh(ctx, jobs, func(st *pgstore.State) bool { return st.Own || st.Taken() == nil })
	if err == nil && len(t.early) > 0 {
		return l.planAfterRefresh(ctx, jobs, func(st *pgstore.State) bool { return !st.Own })
	}
	return t, err
}

func (l *typedLane) planAfterRefresh(ctx context.Context, jobs []*sinkkit.Job, stale func(*pgstore.State) bool) (*typedTx, error) {
	t := l.newTx(jobs)
	states := slices.DeleteFunc(slices.Collect(maps.Keys(t.changes)), func(st *pgstore.State) bool { return !stale(st) })
	if err := l.db.store.Refresh(ctx, l.db.conn, states); err != nil {
		return nil, err
	}
	for _, j := range jobs {
		tables, err := table.Open(l.cfg.typed.Contracts, j.Batch)
		if err != nil {
			return nil, err
		}
		for _, p := range j.Parts {
			t.addPart(p, tables, t.changes[l.states[claimOf(p)]])
		}
	}
	return t, nil
}

func (l *typedLane) newTx(jobs []*sinkkit.Job) *typedTx {
	t := &typedTx{tx: tx{jobs: jobs, changes: map[*pgstore.State]*pgstore.Change{}}, inOrder: l.cfg.typed.Upsert, contracts: l.cfg.typed.Contracts,
		ofPart: map[*sinkkit.Part][]*typedtable.Piece{}, early: map[*sinkkit.Part]string{}, lost: map[pgstore.Claim]string{}}
	for _, j := range jobs {
		for _, p := range j.Parts {
			st := l.states[claimOf(p)]
			t.changes[st] = &pgstore.Change{State: st, Add: &coverage.Set{}}
		}
	}
	return t
}

func (t *typedTx) addPart(p *sinkkit.Part, tables []*table.Rows, c *pgstore.Change) {
	if p.Batch.Typed.Retry {
		t.addPieces(p, tables, p.Rows)
		return
	}
	taken := c.State.Taken().Clone()
	taken.Merge(c.Add)
	missing := t.wanted(taken, p.Interval())
	rows, held, err := p.Take(missing)
	switch end, divided := taken.FirstHole(), p.CheckUndivided(t.contracts, rows); {
	case err != nil:
		t.lost[claimOf(p)] = err.Error()
	case divided != nil:
		t.early[p] = divided.Error()
	case t.inOrder && len(missing) > 0 && (p.Span.From > end || !slices.Equal(held, missing)):
		t.early[p] = fmt.Sprintf("upsert takes %s in order, and position %d comes next", p.Span.Stream, end)
	default:
		t.addPieces(p, tables, rows)
		cover(c, p, held)
	}
}

// wanted leaves out the voids for an upsert, which may have gone past them.
func (t *typedTx) wanted(taken *coverage.Set, i coverage.Interval) []coverage.Interval {
	if t.inOrder {
		return taken.Holes(i)
	}
	return taken.Missing(i)
}

func (t *typedTx) addPieces(p *sinkkit.Part, tables []*table.Rows, rows []sdk.RowRange) {
	for _, r := range rows {
		piece := &typedtable.Piece{Batch: p.Batch, Tables: tables, Stream: p.Span.Stream, Rows: r}
		t.pieces, t.ofPart[p] = append(t.pieces, piece), append(t.ofPart[p], piece)
	}
}

// cover claims all of a gating span, also what the tables took as a secondary.
func cover(c *pgstore.Change, p *sinkkit.Part, held []coverage.Interval) {
	if p.Gates {
		held = c.State.Missing(p.Interval())
	}
	for _, i := range held {
		c.Add.AddHeld(i)
	}
	c.Cursors = append(c.Cursors, p.Cursors...)
}

// outcome answers a span after the commit.
func (t *typedTx) outcome(p *sinkkit.Part) sdk.Outcome {
	if reason := t.early[p]; reason != "" {
		return p.Outcome(sdk.Retryable, reason)
	}
	o := p.Outcome(sdk.Durable, "")
	for _, piece := range t.ofPart[p] {
		o.Kept = append(o.Kept, t.kept[piece]...)
	}
	return o
}
