package dirlog

import (
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// footerOf writes a change of the ledger as a commit without rows.
func footerOf(kind footer.Kind, c ledger.Change) *footer.Footer {
	f := &footer.Footer{CommitID: NewCommitID(), Kind: kind}
	for _, d := range c.Deltas {
		for _, i := range d.Held {
			f.Spans = append(f.Spans, footer.Span{Stream: d.Stream, Interval: i})
		}
		for _, v := range d.Void {
			f.Voids = append(f.Voids, footer.Void{Stream: d.Stream, Void: v})
		}
		if !d.Epoch.IsZero() {
			f.Epochs = append(f.Epochs, footer.Epoch{Stream: d.Stream, Epoch: d.Epoch, Owner: d.Owner})
		}
		f.Cursors = append(f.Cursors, d.Cursors...)
	}
	return f
}

// changeOf reads a commit as a change of the ledger. Footers have no raw floor:
// it is where the last pruned void ends.
func changeOf(f *footer.Footer) (c ledger.Change) {
	deltas := deltasByStream{}
	for _, e := range f.Epochs {
		// Data and record commits only repeat the epoch that they were written under.
		if f.Kind != footer.Data && f.Kind != footer.Record || e.Owner != "" {
			d := deltas.of(e.Stream)
			d.Epoch, d.Owner = e.Epoch, e.Owner
		}
	}
	for _, s := range f.Spans {
		d := deltas.of(s.Stream)
		d.Held = append(d.Held, s.Interval)
	}
	for _, v := range f.Voids {
		d := deltas.of(v.Stream)
		if d.Void = append(d.Void, v.Void); v.Reason == coverage.Pruned {
			d.Floor = max(d.Floor, v.Next)
		}
	}
	for _, k := range f.Cursors {
		d := deltas.of(k.Stream)
		d.Cursors = append(d.Cursors, k)
	}
	for _, d := range deltas {
		c.Deltas = append(c.Deltas, *d)
	}
	return c
}

type deltasByStream map[sdk.Stream]*ledger.Delta

func (m deltasByStream) of(s sdk.Stream) *ledger.Delta {
	if m[s] == nil {
		m[s] = &ledger.Delta{Key: ledger.RawKey(s)}
	}
	return m[s]
}
