package sink

import (
	"context"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// add writes b's missing rows to the open file.
func (w *writer) add(ctx context.Context, b *sdk.Batch) error {
	parts, err := sinkkit.Split(w.Session(), b, sinkkit.EpochFitsRole, checkName)
	if err != nil {
		return err
	}
	rows, held := make([][]sdk.RowRange, len(parts)), make([][]coverage.Interval, len(parts))
	for i, p := range parts {
		if rows[i], held[i], err = p.Take(w.missing(p.Span)); err != nil {
			return err
		}
		if err := p.CheckUndivided(w.contracts, rows[i]); err != nil {
			return err
		}
	}
	w.open.add(b, held)
	return w.open.body.add(ctx, b, rows)
}

func checkName(p *sinkkit.Part) error { return footer.CheckStream(p.Span.Stream) }

// missing returns the parts of s that neither the log nor a file on its way
// holds. The log comes first: a file gets into the log before it leaves.
func (w *writer) missing(s sdk.Span) []coverage.Interval {
	out := w.log.Missing(s.Stream, coverage.Interval{From: s.From, Next: s.Next})
	for _, f := range append([]*file{w.sealing, w.open}, w.queue...) {
		if f != nil {
			out = f.subtract(s.Stream, out)
		}
	}
	return out
}
