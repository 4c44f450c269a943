package recovery

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// running runs a worker beside f.
func running(t *testing.T, w *Worker, f func()) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); w.Run(ctx) }()
	f()
	cancel()
	<-done
}

// A window that fails each time, such as one with a record of which the sink's
// process dies, keeps none of the others from being rebuilt.
func TestOneBadWindowKeepsNoOtherFromWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const streams = 300
		store := newTable(streams, 10)
		w, _ := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
			if s.Stream == store.streams[0] {
				return 0
			}
			time.Sleep(time.Second)
			return sdk.Durable
		})
		running(t, w, func() { time.Sleep(10 * time.Minute) })
		if n := store.full(1); n != streams-1 {
			t.Errorf("%d of %d other streams were rebuilt in ten minutes", n, streams-1)
		}
	})
}

// The live lane goes on with a stream of which recovery gets nothing done: that is
// no progress of the window, which waits for its lease, and the others have their turn.
func TestLiveProgressIsNotTheWindows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(50, 100)
		first, asked, began := store.streams[0], 0, time.Now()
		w, _ := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
			if s.Stream == first && s.From == 0 {
				asked++
				return sdk.Retryable
			}
			return sdk.Durable
		})
		running(t, w, func() {
			for at := int64(1000); at < 10_000; at += 10 {
				time.Sleep(250 * time.Millisecond)
				store.hold(sdk.LaneRaw, first, coverage.Interval{From: at, Next: at + 10})
				store.hold(copyLane, first, coverage.Interval{From: at, Next: at + 10})
			}
		})
		if n := store.full(1); n != 49 {
			t.Errorf("%d of 49 other streams were rebuilt", n)
		}
		leases := int(time.Since(began)/w.cfg.LeaseTTL) + 2
		if most := leases * w.cfg.Attempts; asked > most {
			t.Errorf("the window was tried %d times, want at most %d: %d in each lease", asked, most, w.cfg.Attempts)
		}
	})
}

// What a session had confirmed before it failed is there, and is not sent again.
func TestConfirmedRowsOutliveTheirSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, n := newTable(1, 100), 0
		w, m := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
			if n++; n%8 == 0 {
				return 0
			}
			return sdk.Durable
		})
		running(t, w, func() { time.Sleep(10 * time.Minute) })
		for row, times := range m.sent {
			if times != 1 {
				t.Errorf("%s was confirmed %d times", row, times)
			}
		}
		if store.full(0) != 1 {
			t.Error("it was not rebuilt")
		}
	})
}

// A retry is for each record that was set aside: once the sink takes it, and once
// whoever had planned a window over it is done with that.
func TestRetryIsNotForgotten(t *testing.T) {
	for name, planned := range map[string]bool{"the sink is busy": false, "another window was in the way": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, busy := newTable(1, 100), !planned
				s := store.streams[0]
				store.setAside(s, coverage.Interval{From: 50, Next: 60})
				w, m := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
					if busy {
						return sdk.Retryable
					}
					return sdk.Durable
				})
				if planned {
					other, _ := newWorker(t, store, nil)
					if err := other.plan(t.Context(), nil, Options{WindowRows: 100}); err != nil {
						t.Fatal(err)
					}
				}
				for range 10 {
					if _, err := w.Once(t.Context(), nil, Options{WindowRows: 100, RetrySetAside: true}); err != nil {
						t.Fatal(err)
					}
					time.Sleep(time.Minute)
					busy = false
				}
				if m.sent["t0/50"] != 1 || m.sent["t0/59"] != 1 || w.Retrying() != 0 || len(store.windows()) != 0 {
					t.Errorf("sent %d and %d times, %d to be planned, %d windows left", m.sent["t0/50"], m.sent["t0/59"], w.Retrying(), len(store.windows()))
				}
			})
		})
	}
}

// What raw holds no more, and what somebody else has delivered, is not waited for.
func TestRetryEndsWithoutTheRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(2, 100)
		pruned, delivered := store.streams[0], store.streams[1]
		if _, err := store.Prune(t.Context(), []sdk.Prune{{Stream: pruned, Below: 10}}, false); err != nil {
			t.Fatal(err)
		}
		store.setAside(pruned, coverage.Interval{Next: 10})
		store.setAside(delivered, coverage.Interval{From: 50, Next: 60}) // in the midst of a window of others
		w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		other, _ := newWorker(t, store, nil)
		if err := other.plan(t.Context(), nil, Options{WindowRows: 100}); err != nil {
			t.Fatal(err)
		}
		o := Options{WindowRows: 100, RetrySetAside: true}
		if err := w.plan(t.Context(), nil, o); err != nil || w.Retrying() != 10 {
			t.Fatalf("%d positions are to be sent again, want 10: %v", w.Retrying(), err)
		}
		store.hold(copyLane, delivered, coverage.Interval{From: 50, Next: 60})
		if err := w.plan(t.Context(), nil, o); err != nil || w.Retrying() != 0 {
			t.Errorf("%d positions are still to be sent again: %v", w.Retrying(), err)
		}
	})
}

// What the sink refuses again is not sent a third time.
func TestRefusedAgainStaysRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, asked := newTable(1, 100), 0
		s := store.streams[0]
		store.hold(copyLane, s, coverage.Interval{From: 10, Next: 100})
		store.setAside(s, coverage.Interval{Next: 10})
		w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { asked++; return sdk.Rejected })
		for range 5 {
			if _, err := w.Once(t.Context(), nil, Options{WindowRows: 100, RetrySetAside: true}); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
		}
		if asked != 1 || len(store.windows()) != 0 {
			t.Errorf("asked %d times, %d windows left", asked, len(store.windows()))
		}
	})
}

// Positions of a file are bytes: a window has as many records all the same.
func TestWindowsFollowTheRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 1_000_000)
		store.step = 100
		w, m := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		n, err := w.All(t.Context())
		if err != nil || len(m.sent) == 0 || store.full(0) != 1 {
			t.Fatalf("%d windows: %v", n, err)
		}
		if want := 1_000_000 / (100 * 100); n > want+probeWindows {
			t.Errorf("%d windows for 10,000 records, want about %d", n, want)
		}
	})
}
