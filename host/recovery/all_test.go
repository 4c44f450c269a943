package recovery

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// shaky is a store of which so many calls fail at first.
type shaky struct {
	sdk.RecoveryStore
	fails int
	err   error
	calls int
}

func (s *shaky) Streams(context.Context) ([]sdk.Stream, error) {
	if s.calls++; s.calls <= s.fails {
		return nil, s.err
	}
	return nil, nil
}
func (*shaky) Windows(context.Context, string) ([]sdk.RecoveryWindow, error) { return nil, nil }
func (*shaky) ClaimWindow(context.Context, sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	return nil, nil
}

// A plugin that ends just when it is called is no reason to give up what is to
// be rebuilt; what fails again and again is, and what cannot get better.
func TestAllGoesOnAfterAFailure(t *testing.T) {
	away, broken := errors.New("the connection is gone"), sdk.Errorf(sdk.KindFatal, "read", "broken")
	for _, c := range []struct {
		fails, calls int
		err, want    error
	}{{0, 1, nil, nil}, {2, 3, away, nil}, {5, 6, away, nil}, {9, 6, away, away}, {9, 1, broken, broken}} {
		synctest.Test(t, func(t *testing.T) {
			store := &shaky{fails: c.fails, err: c.err}
			w := New(Config{Lane: "copy", Store: store, LeaseTTL: time.Second, Interval: time.Second, Logger: slog.New(slog.DiscardHandler)})
			if _, err := w.All(t.Context()); !errors.Is(err, c.want) || store.calls != c.calls {
				t.Errorf("%d failures of %v: %v after %d calls, want %v after %d", c.fails, c.err, err, store.calls, c.want, c.calls)
			}
		})
	}
}

// A host died after it had delivered all of a window, and before it said so.
func TestAllFinishesAWindowThatLacksNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 100)
		w, sink := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		if err := w.plan(t.Context(), nil, Options{WindowRows: 100}); err != nil {
			t.Fatal(err)
		}
		if got, err := store.ClaimWindow(t.Context(), sdk.WindowClaim{Lane: copyLane, Holder: "dead", TTL: w.cfg.LeaseTTL}); got == nil {
			t.Fatal("no window was claimed:", err)
		}
		store.hold(copyLane, store.streams[0], coverage.Interval{Next: 100})
		if _, err := w.All(t.Context()); err != nil || len(store.windows()) > 0 || len(sink.sent) > 0 {
			t.Errorf("error %v, windows %v, %d rows sent again", err, store.windows(), len(sink.sent))
		}
	})
}

// A window across a hole in raw could never be completed.
func TestAllRebuildsBothSidesOfAHoleInRaw(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 40)
		x := store.streams[0]
		store.hold(sdk.LaneRaw, x, coverage.Interval{From: 50, Next: 90})
		store.book(copyLane, x, ledger.Delta{Floor: 90})
		w, sink := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		rebuild := func(want int) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			if _, err := w.All(ctx); err != nil || len(store.windows()) > 0 || len(sink.sent) != want {
				t.Fatalf("error %v, windows %v, %d rows of %d", err, store.windows(), len(sink.sent), want)
			}
		}
		rebuild(80)
		store.hold(sdk.LaneRaw, x, coverage.Interval{From: 40, Next: 50})
		rebuild(90)
	})
}

// unclaimable is a store that refuses all claims.
type unclaimable struct {
	sdk.RecoveryStore
	err error
}

func (s unclaimable) ClaimWindow(context.Context, sdk.WindowClaim) (*sdk.RecoveryWindow, error) {
	return nil, s.err
}

func TestAllWithoutTheRightToClaim(t *testing.T) {
	taken, denied := errors.New("another host rebuilds"), sdk.Errorf(sdk.KindFatal, "claim", "permission denied")
	down := errors.New("the secondary is down")
	for name, c := range map[string]struct {
		held               int64
		claim, check, want error
	}{
		"nothing is missing":   {100, taken, nil, nil},
		"a row is missing":     {99, taken, nil, taken},
		"the check fails":      {100, taken, down, down},
		"the refusal is final": {100, denied, nil, denied},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := newTable(1, 100)
			store.hold(copyLane, store.streams[0], coverage.Interval{Next: c.held})
			w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
			w.cfg.Store, w.cfg.Check = unclaimable{store, c.claim}, func(context.Context) (int64, error) { return 0, c.check }
			if _, err := w.All(t.Context()); !errors.Is(err, c.want) {
				t.Errorf("%s: %v, want %v", name, err, c.want)
			}
		})
	}
}

func TestARefusedClaimCountsOnceTheOtherHostFallsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, taken := newTable(1, 100), errors.New("another host rebuilds")
		x := store.streams[0]
		store.hold(copyLane, x, coverage.Interval{Next: 100})
		w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		w.cfg.Store = unclaimable{store, taken}
		for round, want := range []error{nil, nil, taken} {
			if _, err := w.Once(t.Context(), nil, Options{WindowRows: 100}); !errors.Is(err, want) {
				t.Errorf("round %d: %v, want %v", round, err, want)
			}
			store.hold(sdk.LaneRaw, x, coverage.Interval{Next: 110})
			store.book(copyLane, x, ledger.Delta{Floor: 110})
			<-time.After(w.cfg.LeaseTTL / 2)
		}
	})
}

func TestAllChecksTheSinkAgainAfterItsWork(t *testing.T) {
	away := errors.New("the connection is gone")
	for name, c := range map[string]struct {
		held    int64
		answers []error // of the checks
		want    error
	}{
		"nothing was sent":       {100, []error{nil}, nil},
		"rows were sent":         {0, []error{nil, nil}, nil},
		"its connection is dead": {0, []error{nil, away, nil}, nil},
		"it stays away":          {0, []error{nil, away, sdk.Errorf(sdk.KindFatal, "", "%w", away)}, away},
	} {
		synctest.Test(t, func(t *testing.T) {
			store, checks := newTable(1, 100), 0
			store.hold(copyLane, store.streams[0], coverage.Interval{Next: c.held})
			w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
			w.cfg.Check = func(context.Context) (int64, error) { checks++; return 0, c.answers[checks-1] }
			if _, err := w.All(t.Context()); !errors.Is(err, c.want) || checks != len(c.answers) {
				t.Errorf("%s: %v after %d checks, want %v after %d", name, err, checks, c.want, len(c.answers))
			}
		})
	}
}
