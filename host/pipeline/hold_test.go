package pipeline

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// rejectFour stores position 3 and 5 of their batch, and rejects 4.
func rejectFour(w *fakeWriter, b *sdk.Batch) bool {
	if b.Spans[0].From != 3 {
		return false
	}
	for _, row := range []int{0, 2} {
		s := b.Spans[0]
		s.From, s.Next = int64(3+row), int64(4+row)
		w.sink.store.write(&sdk.Batch{Frame: b.Frame, IDs: b.IDs, Spans: []sdk.Span{s}, Rows: []sdk.RowRange{{From: row, To: row + 1}}})
	}
	r := sdk.AllOutcome(w.ses.ID, b, sdk.Rejected, "no")
	r.Outcomes[0].Rejected = []sdk.RejectedRow{{Position: 4, Reason: "no"}}
	w.ses.Report(r)
	return true
}

func TestPositionWaitsUntilItsRecordIsHeld(t *testing.T) {
	for _, g := range []sdk.Granularity{sdk.GranularityBatch, sdk.GranularityRecord} {
		synctest.Test(t, func(t *testing.T) {
			topic, store, held := newTopic(1, 7), newStore(), ""
			cfg := config(topic, &fakeSink{store: store, script: rejectFour})
			cfg.Granularity, cfg.MaxHeldPercent = g, 10
			cfg.Hold = func(_ context.Context, b *sdk.Batch, refused []sdk.Refusal, _ bool) error {
				if time.Sleep(20 * time.Second); topic.committedAt(part(0)) > 4 {
					t.Errorf("%v: committed before the record was held", g)
				}
				held += string(b.Frame.Value(refused[0].Row)[:1])
				return nil
			}
			err := New(cfg).Run(t.Context())
			if want := map[int64]int{0: 1, 1: 1, 2: 1, 3: 1, 5: 1, 6: 1}; err != nil || held != "4" || topic.committedAt(part(0)) != 7 || !maps.Equal(store.rows[part(0)], want) {
				t.Errorf("%v: %v; held %q, committed %d, stored %v", g, err, held, topic.committedAt(part(0)), store.rows)
			}
		})
	}
}

func TestOversizeRecordsAreHeldOrHalt(t *testing.T) {
	for _, failure := range []error{nil, errors.New("no room")} {
		synctest.Test(t, func(t *testing.T) {
			topic, store := newTopic(1, 3), newStore()
			cfg := config(topic, &fakeSink{store: store})
			cfg.MaxHeldPercent = 10
			cfg.Limits = sdk.Limits{FrameRecords: 3, FrameBytes: 1 << 20, MaxRecordBytes: topic.valueSize - 1}
			cfg.Hold = func(context.Context, *sdk.Batch, []sdk.Refusal, bool) error { return failure }
			err, at := New(cfg).Run(t.Context()), topic.committedAt(part(0))
			halted := err != nil && strings.Contains(err.Error(), "no room") && at <= 0
			if len(store.rows) > 0 || failure != nil && !halted || failure == nil && (err != nil || at != 3) {
				t.Errorf("with %v: %v; committed %d, stored %v", failure, err, at, store.rows)
			}
		})
	}
}

func TestWholeTopicIsNotHeld(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic := newTopic(1, 10*heldBurst)
		cfg := config(topic, &fakeSink{store: newStore()})
		cfg.MaxHeldPercent, cfg.Limits = 10, sdk.Limits{FrameRecords: 3, FrameBytes: 1 << 20, MaxRecordBytes: 1}
		cfg.Hold = func(context.Context, *sdk.Batch, []sdk.Refusal, bool) error { return nil }
		if err, at := New(cfg).Run(t.Context()), topic.committedAt(part(0)); err == nil || at > 2*heldBurst {
			t.Errorf("committed %d, error %v", at, err)
		}
	})
}
