package ledger_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
)

// twoStreams has positions 0 to 5 of each stream, in rows 0 to 11.
func twoStreams(t *testing.T, e sdk.Epoch) *sdk.Batch {
	var rows frame.Builder
	b := &sdk.Batch{IDs: make([]byte, 12*16)}
	for _, s := range []sdk.Stream{streamA, streamB} {
		for p := range int64(6) {
			rows.Append(rows.Stream(s), &frame.Record{Position: p})
		}
		b.Spans = append(b.Spans, sdk.Span{Stream: s, Next: 6, Epoch: e})
	}
	buf, err := rows.Encode(nil)
	must(t, err)
	b.Frame, err = frame.Open(buf)
	must(t, err)
	return b
}

// writeTwice sends a batch twice in one transaction, to a ledger that holds
// [2,4) of the first stream.
func writeTwice(b *sdk.Batch, e sdk.Epoch) string {
	var state ledger.State
	state.Apply(ledger.Change{Deltas: []ledger.Delta{{Key: ledger.RawKey(streamA), Epoch: e, Held: []coverage.Interval{within(2, 4)}}, {Key: ledger.RawKey(streamB), Epoch: e}}})
	var inserted []sdk.RowRange
	tx := state.Begin(env)
	got, err := tx.Write([]*sdk.Batch{b, b}, func(_ *sdk.Batch, rows []sdk.RowRange) error { inserted = append(inserted, rows...); return nil })
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(got[1].Outcomes[0].Kind, got[1].Outcomes[1].Kind, " rows ", inserted, " held ", tx.Raw(streamA).Set.Held())
}

func TestWrite(t *testing.T) {
	allButFirst := func(b *sdk.Batch) { b.Rows = []sdk.RowRange{{From: 1, To: 12}} }
	for name, c := range map[string]struct {
		epoch uint64
		edit  func(*sdk.Batch)
		want  string
	}{
		"held rows are skipped":           {1, func(*sdk.Batch) {}, "durable durable rows [{0 2} {4 6} {6 12}] held [{0 6}]"},
		"one stale epoch":                 {1, func(b *sdk.Batch) { b.Spans[1].Epoch.Token[0]++ }, "retryable fenced rows [] held [{2 4}]"},
		"no epoch for an acquired stream": {1, func(b *sdk.Batch) { b.Spans[0].Epoch.Number = 0 }, "fenced retryable rows []"},
		"kept from a secondary":           {0, allButFirst, "rows [{1 2} {4 6} {6 12}] held [{1 6}]"},
		"kept from the gating sink":       {1, allButFirst, "position 0 was left out"},
		"rows beyond the span":            {1, func(b *sdk.Batch) { b.Spans[0].Next = 5 }, "outside of its span"},
		"rows without a span":             {1, func(b *sdk.Batch) { b.Spans = b.Spans[:1] }, "has no span"},
		"rows beyond the frame":           {1, func(b *sdk.Batch) { b.Rows = []sdk.RowRange{{To: 13}} }, "not among the 12 rows"},
	} {
		e := sdk.Epoch{Number: c.epoch}
		b := twoStreams(t, e)
		c.edit(b)
		if got := writeTwice(b, e); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
