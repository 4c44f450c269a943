package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// ingestStore is a primary-raw sink for a host that plans no windows.
type ingestStore struct {
	*fakeSink
	noWindows
}

func (s ingestStore) Floors(_ context.Context, lane string, streams []sdk.Stream) (out []sdk.Floors, _ error) {
	s.store.mu.Lock()
	defer s.store.mu.Unlock()
	for _, k := range streams {
		out = append(out, sdk.Floors{Stream: k, Live: s.store.ledger.Account(ledger.Key{Lane: lane, Stream: k}).Floor})
	}
	return out, nil
}

type noWindows struct{ sdk.RecoveryStore }

// Under granularity batch, a stream's frontier waits for the other streams of its
// batch. Its live floor has to follow even if no record ever comes after.
func TestFloorFollowsWhenAnotherStreamCompletesTheBatch(t *testing.T) {
	for _, last := range []sdk.OutcomeKind{sdk.Durable, sdk.Fenced} {
		t.Run(last.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source, sink := &wideSource{parts: 2, frames: 1}, &fakeSink{store: newStore(), script: answerApart(last)}
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				err := New(Config{Name: "p", Role: RoleIngest, Source: source, Sink: ingestStore{fakeSink: sink}, SinkCaps: storeCaps,
					SourceCaps: sdk.Capabilities{Position: sdk.PositionBroker}, Logger: quiet(),
					Secondaries: []Secondary{{Name: "copy", Caps: sdk.Capabilities{Upserts: true}}}}).Run(ctx)
				if floor := sink.store.ledger.Account(ledger.Key{Lane: "copy", Stream: source.stream(0)}).Floor; err != nil || floor != 1 {
					t.Errorf("the live floor is %d, want 1; error: %v", floor, err)
				}
			})
		})
	}
}

// answerApart answers a batch of two spans with two receipts: durable, and then last.
func answerApart(last sdk.OutcomeKind) func(*fakeWriter, *sdk.Batch) bool {
	return func(w *fakeWriter, b *sdk.Batch) bool {
		if len(b.Spans) != 2 {
			return false
		}
		for i, kind := range []sdk.OutcomeKind{sdk.Durable, last} {
			if s := b.Spans[i]; kind == sdk.Durable {
				w.sink.store.hold(s.Stream, coverage.Interval{From: s.From, Next: s.Next})
			}
			w.ses.Report(sdk.AllOutcome(w.ses.ID, &sdk.Batch{Seq: b.Seq, Spans: b.Spans[i : i+1]}, kind, ""))
		}
		return true
	}
}
