package sink

import (
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// add writes b's missing rows to the open file.
func (w *writer) add(b *sdk.Batch) error {
	parts, err := sinkkit.Split(w.Session(), b, sinkkit.EpochFitsRole, checkName)
	if err != nil {
		return err
	}
	held := make([][]coverage.Interval, len(parts))
	for i, p := range parts {
		var rows []sdk.RowRange
		if rows, held[i], err = p.Take(w.missing(p.Span)); err != nil {
			return err
		}
		if err := w.addRows(p, rows); err != nil {
			return err
		}
	}
	w.open.add(b, held)
	return nil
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

func (w *writer) addRows(p *sinkkit.Part, rows []sdk.RowRange) error {
	for _, r := range rows {
		if err := w.ensure(w.open); err != nil {
			return err
		}
		if err := w.open.raw.Append(p.Batch.Frame, p.Batch.IDs, p.Span.Stream, r.From, r.To); err != nil {
			return err
		}
	}
	return nil
}

// ensure gives f a temporary file and an encoder.
func (w *writer) ensure(f *file) error {
	if f.temp != nil {
		return nil
	}
	t, err := w.log.Temp()
	if err != nil {
		return err
	}
	f.temp = t
	if n := len(w.free); n > 0 {
		f.raw, w.free = w.free[n-1], w.free[:n-1]
	} else {
		f.raw = rawfile.NewWriter(w.opt)
	}
	f.raw.Reset(t)
	return nil
}
