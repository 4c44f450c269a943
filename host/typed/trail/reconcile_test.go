package trail

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// tableThat has passed the zero record or not, and keeps it as refused or not.
func tableThat(passed, keeps bool) Table {
	held := &coverage.Set{}
	if passed {
		held.AddHeld(coverage.Interval{Next: 1})
	}
	t := Table{Held: func(context.Context, []sdk.Stream) (Coverage, error) { return Coverage{{}: held}, nil }}
	if keeps {
		t.Refused = func(_ context.Context, f func(*sdk.RefusedRecord) error) error { return f(&sdk.RefusedRecord{}) }
	}
	return t
}

func TestReconcile(t *testing.T) {
	clean, refuses, behind := tableThat(true, false), tableThat(true, true), tableThat(false, false)
	for name, c := range map[string]struct {
		has      []Event
		tables   []Table
		unjudged bool
		want     []Event
	}{
		"retried":                {has: []Event{Refused}, tables: []Table{clean}, want: []Event{Resolved}},
		"resolved before":        {has: []Event{Refused, Resolved}, tables: []Table{clean}},
		"refused anew":           {has: []Event{Refused, Resolved}, tables: []Table{refuses}, want: []Event{Refused}},
		"one table refuses":      {has: []Event{Refused}, tables: []Table{clean, refuses}},
		"one table is behind":    {has: []Event{Refused}, tables: []Table{clean, behind}},
		"no table":               {has: []Event{Refused}},
		"in no table":            {has: []Event{Held}, tables: []Table{clean}},
		"refused by the tables":  {tables: []Table{refuses, refuses}, want: []Event{Refused}},
		"on its way to the sink": {tables: []Table{refuses}, unjudged: true},
	} {
		r := Reconciler{Tables: c.tables, Cases: Cases{}, Judged: func(sdk.Stream, int64) bool { return !c.unjudged }}
		for i, event := range slices.Backward(c.has) {
			r.Cases.Note(&Entry{Event: event, RecordedAt: time.Unix(int64(i), 0)})
		}
		var got []Event
		if err := r.Run(t.Context(), func(e Entry) error { got = append(got, e.Event); return nil }); err != nil || !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, %v; want %v", name, got, err, c.want)
		}
	}
}
