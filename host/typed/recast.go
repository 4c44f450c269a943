package typed

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// Verdict is what the contracts made of one span that has records.
type Verdict struct {
	sdk.Span
	LastRow int
	Counts  []Count
	Refused []sdk.Refusal
}

// Recast makes the rows for a sink that keeps verdicts instead of clean rows.
type Recast func(raw *sdk.Batch, verdicts []Verdict) (*sdk.Typed, error)

func (w *writer) recast(raw *sdk.Batch, p *part) (err error) {
	if w.tables.cfg.Recast != nil {
		p.typed, err = w.tables.cfg.Recast(raw, p.verdicts())
	}
	return err
}

func (p *part) verdicts() (out []Verdict) {
	refused := p.typed.Refused
	for _, x := range p.pieces {
		if len(x.rows) > 0 {
			n := loadOf(x.runs).refused
			out = append(out, Verdict{x.Span, x.rows[len(x.rows)-1].To - 1, countsOf(x.runs), refused[:n]})
			refused = refused[n:]
		}
	}
	return out
}

func countsOf(runs []run) (out []Count) {
	for _, r := range runs {
		if i := slices.IndexFunc(out, func(c Count) bool { return c.Tally == r.Tally }); i >= 0 {
			out[i].Records += r.records
		} else {
			out = append(out, Count{r.Tally, r.records})
		}
	}
	return out
}

// rejectKept has a position set aside whose verdict the table has refused. The sink keeps
// the record, but the trail is incomplete, and must say so.
func (t *Tables) rejectKept(o sdk.Outcome) sdk.Outcome {
	for i := 0; t.cfg.Recast != nil && i < len(o.Kept); i++ {
		o.Kind, o.Reason = sdk.Rejected, "the table refuses a row of the trail"
		o.Rejected = append(o.Rejected, sdk.RejectedRow{Position: o.Kept[i], Reason: o.Reason})
	}
	return o
}
