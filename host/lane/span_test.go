package lane

import (
	"context"
	"log/slog"
	"maps"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// floorStore keeps the live floors, by partition.
type floorStore struct {
	sdk.RecoveryStore
	floors map[int32]int64
}

func (s *floorStore) Record(_ context.Context, _ string, recs []sdk.CoverageRecord) error {
	for _, r := range recs {
		s.floors[r.Stream.Partition] = r.LiveFloor
	}
	return nil
}

func partition(n int) sdk.Stream { return sdk.Stream{Cluster: "c", Topic: "t", Partition: int32(n)} }

func laneWithFloors(sink sdk.Sink) (*Lane, *floorStore) {
	store := &floorStore{floors: map[int32]int64{}}
	return New(Config{Name: "copy", Sink: sink, Store: store, DurableFlush: true, Buffer: 1 << 30, Attempts: 3, MaxAckDelay: time.Hour,
		Weigh: func(*sdk.Batch) int64 { return 1 }, Limits: sdk.DefaultLimits, Logger: slog.New(slog.DiscardHandler)}), store
}

// offerNew begins streams at 0, and offers positions 5 to 10 of them in one batch.
func offerNew(l *Lane, streams ...sdk.Stream) {
	b := &sdk.Batch{}
	for _, s := range streams {
		l.Begin(s, 0)
		b.Spans = append(b.Spans, sdk.Span{Stream: s, From: 5, Next: 10, Run: 1})
	}
	l.Offer(b, make([]sdk.RowRange, len(streams)))
	for _, s := range streams {
		l.Advance(s, 10)
	}
}

// Partition 0 is dropped, and partition 1 shares its batch.
func TestFloorPassesOnlyWhatCanNoLongerLand(t *testing.T) {
	always := func(k sdk.OutcomeKind) func(int) sdk.OutcomeKind { return func(int) sdk.OutcomeKind { return k } }
	for name, c := range map[string]struct {
		sink *drainSink
		want map[int32]int64
	}{
		"queued":    {&drainSink{opensIn: time.Hour}, map[int32]int64{0: 10, 1: 5}},
		"in flight": {&drainSink{answer: always(0)}, map[int32]int64{0: 5, 1: 5}},
		"unflushed": {&drainSink{answer: always(sdk.Written)}, map[int32]int64{0: 5, 1: 5}},
	} {
		for _, dies := range []bool{false, true} {
			t.Run(name+map[bool]string{true: ", and the session dies"}[dies], func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					l, store := laneWithFloors(c.sink)
					go l.Run(t.Context())
					offerNew(l, partition(0), partition(1))
					synctest.Wait()
					l.Drop(partition(0))
					if err := l.Settle(t.Context()); err != nil || !maps.Equal(store.floors, c.want) {
						t.Fatalf("floors %v, want %v; error: %v", store.floors, c.want, err)
					}
					if dies && l.ses != nil {
						l.ses.Fail(errRestarted)
						synctest.Wait()
					}
					if err := l.Settle(t.Context()); err != nil || store.floors[0] != c.want[0] {
						t.Errorf("the dropped stream's floor has moved to %d; error: %v", store.floors[0], err)
					}
				})
			})
		}
	}
}

// A secondary that answers when it seals a file has thousands of small files' batches open.
func TestOpenBatchesOfOtherStreamsCostNoMemoryToSettleOrDrop(t *testing.T) {
	allocations := func(streams int) float64 {
		l, _ := laneWithFloors(nil)
		for i := range streams {
			offerNew(l, partition(i))
		}
		return testing.AllocsPerRun(5, func() {
			l.Drop(partition(-1))
			if err := l.Settle(t.Context()); err != nil {
				t.Fatal(err)
			}
		})
	}
	if few, many := allocations(1), allocations(10_000); many > few {
		t.Errorf("%v allocations beside one open batch, and %v beside 10,000", few, many)
	}
}
