package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A record that the gating sink cannot take has no other home. With an audit trail it is
// made durable there, and only then is its span sent without it. So its position, too,
// is committed on the gating sink's receipt alone.

// holdOversize reports whether the item's oversize records are on their way to the trail.
func (p *Pipeline) holdOversize(it *item) bool {
	var refused []sdk.Refusal
	for i, span := range it.batch.Spans {
		for row := it.rows[i].From; row < it.rows[i].To && p.assigned.isRunning(span.Run); row++ {
			if n, limit := recordSize(it.batch.Frame, row), p.cfg.Limits.MaxRecordBytes; n > limit {
				refused = append(refused, sdk.Refusal{Row: row, Reason: sdk.RefusedAsOversize, Detail: fmt.Sprintf("it has %d bytes, more than max_record_bytes = %d", n, limit)})
			}
		}
	}
	return p.hold(it, refused)
}

// holdRejected does the same for the records of span i that an outcome names. The rest of
// its range is durable.
func (p *Pipeline) holdRejected(it *item, i int, o *sdk.Outcome) bool {
	var refused []sdk.Refusal
	rest := []coverage.Interval{{From: o.From, Next: o.Next}}
	for _, r := range o.Rejected {
		rows := it.rowsWithin(i, max(r.Position, o.From), min(r.Position+1, o.Next))
		if rows.From == rows.To {
			return false
		}
		refused, rest = append(refused, sdk.Refusal{Row: rows.From, Reason: sdk.RefusedBySink, Detail: r.Reason}), subtract(rest, r.Position, r.Position+1)
	}
	held := p.hold(it, refused)
	for k := 0; held && k < len(rest); k++ {
		part := sdk.Outcome{Stream: o.Stream, Run: o.Run, From: rest[k].From, Next: rest[k].Next, Kind: sdk.Durable}
		p.onOutcome(it, &part)
		p.secondaries.offer(it, []sdk.Outcome{part}, p.assigned)
	}
	return held
}

// hold keeps the item from being sent until the trail has the records.
func (p *Pipeline) hold(it *item, refused []sdk.Refusal) bool {
	if p.cfg.Hold == nil || len(refused) == 0 {
		return false
	}
	if !p.heldShare.spend(len(refused), p.cfg.MaxHeldPercent) {
		p.alarm("too many records would be in the audit trail alone (max_refused_percent); twg run --accept-refused allows that")
		return false
	}
	records, err := extract(it.batch, refused)
	if err != nil {
		return false
	}
	it.holding, it.heldSince = it.holding+1, time.Now()
	p.goWrite(func(ctx context.Context) {
		err := p.cfg.Hold(ctx, records, refused, false)
		p.box.post(func() { p.onHeld(it, records, refused[0].Detail, err) })
	})
	return true
}

// extract copies the refused records into a batch of their own, and renumbers their rows.
func extract(b *sdk.Batch, refused []sdk.Refusal) (*sdk.Batch, error) {
	slices.SortFunc(refused, func(a, b sdk.Refusal) int { return a.Row - b.Row })
	rows := make([]int, len(refused))
	for i := range refused {
		rows[i], refused[i].Row = refused[i].Row, i
	}
	return copyRows(b, rows)
}

func (p *Pipeline) onHeld(it *item, records *sdk.Batch, why string, err error) {
	s, position := records.Frame.Stream(0), records.Frame.Position(0)
	if err == nil && it.batch != nil {
		err = it.leaveOut(records)
	}
	if err != nil {
		p.haltAtRecord(s, position, fmt.Sprintf("%s, and the audit trail does not take it: %v; repair that, or", why, err))
		return
	}
	p.alarm(fmt.Sprintf("%d records, from position %d of %s on, are in the audit trail and in no other sink: %s", records.NumRows(), position, s, why))
	if it.holding--; it.inFlight == 0 && !p.halting() {
		p.out.send(it)
	}
}

// heldBurst is how many records may be held beyond their share.
const heldBurst = 100

// heldShare keeps a mistake, such as a constraint that rejects everything, from moving a
// whole topic into the trail. It is how far the held records are ahead of their share.
type heldShare float64

func (s *heldShare) earn(records int, percent float64) {
	*s = max(*s-heldShare(float64(records)*percent/100), 0)
}

func (s *heldShare) spend(records int, percent float64) bool {
	*s += heldShare(records)
	return percent >= 100 || percent > 0 && *s <= heldBurst
}
