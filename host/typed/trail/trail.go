// Package trail makes and reads the rows of a quarantine or an audit trail.
//
// Both are ordinary typed tables that are only added to, so any sink that takes tables
// can be one. Most rows follow from raw and the contracts, and travel as a secondary's
// do (Recast). An Appender adds the rest.
package trail

import (
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// Event is what a row says.
type Event string

const (
	// Refused: a record became no row.
	Refused Event = "refused"
	// Resolved: no table keeps that record as refused any more.
	Resolved Event = "resolved"
	// Held: a refused record is stored in this row and nowhere else.
	Held Event = "held"
	// Counted: so many records of a span had one outcome.
	Counted Event = "counted"
)

// Entry is one row. For Counted, Record.Position is where the span begins.
type Entry struct {
	sdk.RefusedRecord
	Event      Event
	Pipeline   string
	RecordedAt time.Time
	// These are set for Counted only.
	Outcome       typed.Outcome
	Records, Next int64
}

// Trail is a pipeline's quarantine or audit trail.
type Trail struct {
	Pipeline string
	// Audit has counts, and no content of records that raw holds.
	Audit bool
	// Contracts are the pipeline's.
	Contracts []sdk.Contract
}

// Contract is the table that the sink is configured with.
func (t Trail) Contract() sdk.Contract {
	c := sdk.Contract{Name: "quarantine", Version: "1", Doc: "Records that were refused, and which of them were resolved.", EventTime: "recorded_at"}
	if t.Audit {
		c.Name, c.Doc, c.Indivisible = "audit", "What became of the records of a pipeline.", true
	}
	for _, col := range t.columns() {
		c.Columns = append(c.Columns, sdk.Column{Name: col.name, Type: col.typ, Nullable: true, Escapable: col.isProse()})
	}
	return c
}

// Recast implements typed.Recast.
func (t Trail) Recast(raw *sdk.Batch, verdicts []typed.Verdict) (*sdk.Typed, error) {
	rows := t.newRows()
	for _, v := range verdicts {
		for _, r := range v.Refused {
			rows.add(r.Row, t.refusal(raw, r, rows.now, !t.Audit))
		}
		for i := 0; t.Audit && i < len(v.Counts); i++ {
			rows.add(v.LastRow, t.count(v.Span, v.Counts[i]))
		}
	}
	return rows.finish()
}

func (t Trail) refusal(b *sdk.Batch, r sdk.Refusal, now time.Time, content bool) Entry {
	e := Entry{Event: Refused, RefusedRecord: sdk.RefusedRecord{ID: b.ID(r.Row), Stream: b.Frame.Stream(b.Frame.StreamIndex(r.Row)), RefusedAt: now,
		Contract: r.Contract, Version: t.version(r.Contract), Reason: r.Reason, Rule: r.Rule, Detail: r.Detail}}
	if b.Frame.Record(r.Row, &e.Record); !content {
		e.dropContent()
	}
	return e
}

func (e *Entry) dropContent() { e.Record.Key, e.Record.Value, e.Record.Headers = nil, nil, nil }

func (t Trail) count(s sdk.Span, c typed.Count) Entry {
	e := Entry{Event: Counted, Outcome: c.Outcome, Records: c.Records, Next: s.Next,
		RefusedRecord: sdk.RefusedRecord{Stream: s.Stream, Contract: c.Contract, Version: t.version(c.Contract), Reason: c.Reason, Rule: c.Rule}}
	e.Record.Position = s.From
	return e
}

func (t Trail) version(contract string) string {
	for i := range t.Contracts {
		if t.Contracts[i].Name == contract {
			return t.Contracts[i].Version
		}
	}
	return ""
}
