package lane

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func TestEndedStreamsAreForgottenOnceRecorded(t *testing.T) {
	for name, c := range map[string]struct {
		answer sdk.OutcomeKind
		end    func(*Lane, ...sdk.Stream)
		floor  int64
		kept   int
	}{
		"running":                {sdk.Durable, func(*Lane, ...sdk.Stream) {}, 10, 1},
		"shelved":                {sdk.Durable, (*Lane).Shelve, 10, 0},
		"dropped":                {sdk.Durable, (*Lane).Drop, 10, 0},
		"shelved and unanswered": {0, (*Lane).Shelve, 0, 1},
		"dropped and unanswered": {0, (*Lane).Drop, 0, 1},
		"shelved and begun again": {sdk.Durable, func(l *Lane, s ...sdk.Stream) {
			l.Shelve(s...)
			l.Begin(s[0], 10)
		}, 10, 1},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := &laneStore{t: &target{durable: map[int64]bool{}}}
				l := runningLane(t, store, c.answer)
				c.end(l, modelStream)
				for range 2 { // one records, the next forgets
					if err := l.Settle(t.Context()); err != nil {
						t.Fatal(err)
					}
				}
				if len(l.streams) != c.kept || store.floor != c.floor || store.held.End() != c.floor {
					t.Errorf("%d streams kept, floor %d, held %v", len(l.streams), store.floor, store.held.Held())
				}
			})
		})
	}
}

// runningLane has sent ten positions to a sink that gives that answer.
func runningLane(t *testing.T, store *laneStore, answer sdk.OutcomeKind) *Lane {
	sink := &drainSink{answer: func(int) sdk.OutcomeKind { return answer }}
	l := New(Config{Name: "copy", Sink: sink, Store: store, Buffer: 1 << 20, Attempts: 3, MaxAckDelay: time.Hour,
		Limits: sdk.DefaultLimits, Logger: slog.New(slog.DiscardHandler)})
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	l.Begin(modelStream, 0)
	l.Offer(positionsBatch(t, 0, 10), []sdk.RowRange{{From: 0, To: 10}})
	l.Advance(modelStream, 10)
	synctest.Wait()
	return l
}
