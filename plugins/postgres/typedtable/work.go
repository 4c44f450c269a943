package typedtable

import (
	"cmp"
	"context"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
	"github.com/twg-io/twg/sdk/table"
)

// Piece is a range of a frame's rows, all of one stream, that is to be written.
type Piece struct {
	Batch  *sdk.Batch
	Tables []*table.Rows
	Stream sdk.Stream
	Rows   sdk.RowRange
}

func (p *Piece) retries() bool { return p.Batch.Typed.Retry }

// work is what a transaction writes.
type work struct {
	targets  []*target
	rows     []row // in the order of their records
	refusals []refusal
	// doubts say why retried records stay refused without being tried.
	doubts map[record]error
}

// gather opens the tables that pieces need.
func (w *Writer) gather(ctx context.Context, pieces []*Piece) (*work, error) {
	records := 0
	for _, p := range pieces {
		records += p.Rows.To - p.Rows.From
	}
	k := &work{rows: make([]row, 0, records)}
	for _, p := range pieces {
		if err := w.gatherRows(ctx, k, p); err != nil {
			return nil, err
		}
		if err := w.gatherRefusals(ctx, k, p); err != nil {
			return nil, err
		}
	}
	return k, nil
}

func (w *Writer) gatherRows(ctx context.Context, k *work, p *Piece) error {
	start := len(k.rows)
	for _, values := range p.Tables {
		if from, to := values.Within(p.Rows); from < to {
			t, err := w.target(ctx, w.cfg.route(p.Stream.Topic, values.Contract.Name))
			if err != nil {
				return err
			}
			k.add(newSegment(p, t, values, from, to), from, to)
		}
	}
	if len(p.Tables) > 1 {
		slices.SortStableFunc(k.rows[start:], func(a, b row) int { return cmp.Compare(a.record().at, b.record().at) })
	}
	return nil
}

func (k *work) add(s *segment, from, to int) {
	if !slices.Contains(k.targets, s.target) {
		k.targets = append(k.targets, s.target)
	}
	for i := from; i < to; i++ {
		k.rows = append(k.rows, row{s, i})
	}
}

func (w *Writer) gatherRefusals(ctx context.Context, k *work, p *Piece) error {
	for _, r := range sinkkit.Refusals(p.Batch, p.Rows) {
		t, err := w.target(ctx, w.cfg.route(p.Stream.Topic, cmp.Or(r.Contract, w.cfg.firstContract(p.Stream.Topic))))
		if err != nil {
			return err
		}
		k.refusals = append(k.refusals, refusal{record{p, r.Row}, t, r.Reason, r.Rule, r.Detail})
	}
	return nil
}

// firstContract takes the records that were refused before a contract was chosen.
func (c Config) firstContract(topic string) string {
	i := slices.IndexFunc(c.Contracts, func(k sdk.Contract) bool { return slices.Contains(k.Topics, topic) })
	return c.Contracts[max(i, 0)].Name
}

func (k *work) rowsOf(t *target) []row {
	if len(k.targets) == 1 {
		return k.rows
	}
	return filter(k.rows, func(r row) bool { return r.target == t })
}

func filter(rows []row, wanted func(row) bool) (out []row) {
	for _, r := range rows {
		if wanted(r) {
			out = append(out, r)
		}
	}
	return out
}

// refuse turns the rows of records that a table refused into refusals.
func (k *work) refuse(causes map[record]error) (Kept, error) {
	kept := Kept{}
	for i, r := range k.rows {
		rec := r.record()
		if causes[rec] == nil || i > 0 && k.rows[i-1].record() == rec {
			continue
		}
		if err := rec.checkWhole(causes[rec]); err != nil {
			return nil, err
		}
		k.refusals = append(k.refusals, refusedByTable(r, causes[rec]))
		kept[r.piece] = append(kept[r.piece], rec.position())
	}
	k.rows = slices.DeleteFunc(k.rows, func(r row) bool { return causes[r.record()] != nil })
	return kept, nil
}
