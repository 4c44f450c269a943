package sink

import (
	"slices"

	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// tx is one transaction: the rows of jobs that are missing, and what the
// streams hold then.
type tx struct {
	jobs    []*sinkkit.Job
	rows    rawtable.Rows
	changes map[*pgstore.State]*pgstore.Change
	// refused are the rows that will never be there.
	refused map[*pgstore.State][]sdk.RejectedRow
}

// build cuts what is held already out of the jobs, by position: rows that came
// twice are there once. lost has the claims of spans that the host has sent
// without rows that it takes for held and that are not.
func (l *lane) build(jobs []*sinkkit.Job) (t *tx, lost map[pgstore.Claim]string) {
	t = &tx{jobs: jobs, changes: map[*pgstore.State]*pgstore.Change{}, refused: map[*pgstore.State][]sdk.RejectedRow{}}
	lost = map[pgstore.Claim]string{}
	for _, j := range jobs {
		for _, p := range j.Parts {
			if reason := t.add(p, l.states[claimOf(p)]); reason != "" {
				lost[claimOf(p)] = reason
			}
		}
	}
	return t, lost
}

func (t *tx) add(p *sinkkit.Part, st *pgstore.State) (lost string) {
	c := t.changes[st]
	if c == nil {
		c = &pgstore.Change{State: st, Add: &coverage.Set{}}
		t.changes[st] = c
	}
	rows, held, err := p.Take(sinkkit.Missing(c.Add, st.Missing(p.Interval())))
	if err != nil {
		return err.Error()
	}
	stream := copyrow.NewStream(p.Span.Stream)
	for _, r := range rows {
		t.rows = append(t.rows, rawtable.Segment{Batch: p.Batch, Stream: stream, From: r.From, To: r.To})
		c.RowsEnd = p.Batch.Frame.Position(r.To-1) + 1
	}
	for _, i := range held {
		c.Add.AddHeld(i)
	}
	c.Cursors = append(c.Cursors, p.Cursors...)
	return ""
}

// refuse takes a row out of what is held.
func (t *tx) refuse(states map[pgstore.Claim]*pgstore.State, r rawtable.Refused) {
	seg, i := t.rows.At(r.Row)
	pos := seg.Batch.Frame.Position(i)
	stream := seg.Batch.Frame.Stream(seg.Batch.Frame.StreamIndex(i))
	for _, s := range seg.Batch.Spans {
		if s.Stream == stream {
			st := states[pgstore.Claim{Stream: stream, Epoch: s.Epoch}]
			t.refused[st] = append(t.refused[st], sdk.RejectedRow{Position: pos, Reason: r.Reason})
		}
	}
}

// list is the changes, without the positions that were refused.
func (t *tx) list() []*pgstore.Change {
	var out []*pgstore.Change
	for st, c := range t.changes {
		if refused := t.refused[st]; len(refused) > 0 {
			c.Add = without(c.Add, refused)
			c.RowsEnd = t.heldRowsEnd(c)
		}
		out = append(out, c)
	}
	return out
}

// heldRowsEnd is the position behind the last row of c that was not refused, or 0.
func (t *tx) heldRowsEnd(c *pgstore.Change) int64 {
	for _, seg := range slices.Backward(t.rows) {
		f := seg.Batch.Frame
		for i := seg.To - 1; i >= seg.From && f.Stream(f.StreamIndex(i)) == c.State.Stream; i-- {
			if at := f.Position(i); len(c.Add.Missing(coverage.Interval{From: at, Next: at + 1})) == 0 {
				return at + 1
			}
		}
	}
	return 0
}

func without(s *coverage.Set, refused []sdk.RejectedRow) *coverage.Set {
	gone := make([]coverage.Interval, len(refused))
	for i, r := range refused {
		gone[i] = coverage.Interval{From: r.Position, Next: r.Position + 1}
	}
	return s.Without(gone)
}
