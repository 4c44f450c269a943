package sink

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/twg-io/twg/plugins/zerobus/encode"
	"github.com/twg-io/twg/plugins/zerobus/ingest"
	"github.com/twg-io/twg/sdk"
)

// oversize is the size of a row that fits no message.
type oversize int

func (n oversize) Error() string {
	return fmt.Sprintf("its row has %d bytes, and Zerobus takes at most %d", int(n), ingest.MaxRecordBytes)
}

// delivery owns the messages of one job for one table.
type delivery struct {
	*job
	to *target
}

// Refused settles a row only after its record is queued for refused_table, so its
// span stays open until that is acknowledged.
func (d delivery) Refused(ctx context.Context, row int, why error) error {
	p := newPacker(d.job)
	if err := p.refuse(ctx, d.to, row, why); err != nil {
		return err
	}
	if err := p.flush(ctx); err != nil {
		return err
	}
	d.Acked([]int{row})
	return nil
}

// refuse deals with a record that the table t does not take.
func (p *packer) refuse(ctx context.Context, t *target, row int, why error) error {
	switch typed := p.batch.Typed; {
	case t.keepsRefused():
		p.reject(row, fmt.Sprintf("it was refused, and refused_table %s cannot keep it: %v", t.name, why))
		return nil
	case p.w.refused == nil:
	case typed == nil:
		p.w.warn(t, p.spanOf[row].Span.Stream, p.batch.Frame.Position(row), why)
	case !typed.Whole:
		return sdk.Errorf(sdk.KindFatal, "keep a refused record", "the host did not send its payload; use the twg that came with this plugin")
	default:
		p.noteKept(row)
	}
	return p.keep(ctx, refusal(t, row, why))
}

func refusal(t *target, row int, why error) sdk.Refusal {
	r := sdk.Refusal{Row: row, Contract: t.contract.Name, Reason: sdk.RefusedBySink, Detail: fmt.Sprintf("table %s: %v", t.name, why)}
	switch why := why.(type) {
	case *encode.Misfit:
		r.Rule = why.Column
	case oversize:
		r.Reason = sdk.RefusedAsOversize
	}
	return r
}

// keep queues a record for refused_table, or rejects it if there is none.
func (p *packer) keep(ctx context.Context, r sdk.Refusal) error {
	if p.w.refused == nil {
		p.reject(r.Row, r.Detail+" (no refused_table is set)")
		return nil
	}
	version := ""
	if t := p.w.tables[r.Contract]; t != nil {
		version = t.contract.Version
	}
	record, misfit := p.encoder.Refused(p.w.refused.layout, p.batch, r, version, time.Now())
	return p.place(ctx, p.w.refused.route(p.spanOf[r.Row]), r.Row, record, misfit)
}

// warn logs at most one refusal a minute. The host counts them only for typed sinks.
func (w *writer) warn(t *target, s sdk.Stream, position int64, why error) {
	n, minute := w.refusals.Add(1), time.Now().Unix()/60
	if w.warnedAt.Swap(minute) != minute {
		slog.Warn("a record is refused and goes to "+w.refused.name, "table", t.name, "stream", s.String(), "position", position, "why", why.Error(), "so_far", n)
	}
}
