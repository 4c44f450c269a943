package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

func durable(*sdk.Span) sdk.OutcomeKind { return sdk.Durable }

// groupWorker is a worker whose windows have room for all streams of these tests.
func groupWorker(t *testing.T, store *table, answer func(*sdk.Span) sdk.OutcomeKind) (*Worker, *moody) {
	w, m := newWorker(t, store, answer)
	w.cfg.WindowRows = 1 << 20
	return w, m
}

func rebuildAll(t *testing.T, w *Worker) {
	t.Helper()
	if _, err := w.All(t.Context()); err != nil {
		t.Error(err)
	}
}

// wantOnce checks that no window is left, and that the sinks together confirmed so many
// rows, each once.
func wantOnce(t *testing.T, store *table, rows int, sinks ...*moody) {
	t.Helper()
	if n := wantNoneTwice(t, sinks...); n != rows || len(store.windows()) > 0 {
		t.Errorf("%d of %d rows, and %d windows are left", n, rows, len(store.windows()))
	}
}

func wantNoneTwice(t *testing.T, sinks ...*moody) (rows int) {
	t.Helper()
	all := map[string]int{}
	for _, m := range sinks {
		for row, n := range m.sent {
			if all[row] += n; all[row] > 1 {
				t.Fatalf("%s was confirmed %d times", row, all[row])
			}
		}
	}
	return len(all)
}

func TestSmallWindowsAreRebuiltTogether(t *testing.T) {
	for name, c := range map[string]struct {
		streams                int
		rows, step, windowRows int64
		groups                 []int // the first window goes alone
	}{
		"as many as a group takes":       {3000, 10, 1, 1 << 20, []int{1024, 1024, 951}},
		"as many as window_rows allows":  {101, 10, 1, 400, []int{40, 40, 20}},
		"by records, not by positions":   {101, 500, 50, 500, []int{50, 50}},
		"not those that fill a window":   {10, 100, 1, 100, nil},
		"not those of the same stream":   {1, 4000, 50, 1000, nil},
		"one of each stream at any time": {4, 2000, 50, 1000, []int{4, 3}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := newTable(c.streams, c.rows)
				w, m := newWorker(t, store, durable)
				store.step, w.cfg.WindowRows = c.step, c.windowRows
				rebuildAll(t, w)
				wantOnce(t, store, c.streams*int(c.rows), m)
				if !slices.Equal(store.groups, c.groups) || store.full(0) != c.streams {
					t.Errorf("groups of %v, want %v; %d streams are whole", store.groups, c.groups, store.full(0))
				}
			})
		})
	}
}

func TestLargeWindowsGoTogetherIfRawHasFiles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(10, 300)
		w, m := newWorker(t, store, durable)
		w.cfg.RawInFiles = true
		rebuildAll(t, w)
		if wantOnce(t, store, 3000, m); !slices.Equal(store.groups, []int{10, 10, 9}) {
			t.Errorf("groups of %v", store.groups)
		}
	})
}

func TestADeadlyRecordInAGroupIsSetAside(t *testing.T) {
	for _, stream := range []int{1, 200, 399} {
		synctest.Test(t, func(t *testing.T) {
			store, ends := newTable(400, 30), 0
			w, m := groupWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
				if s.Stream == store.streams[stream] && s.From <= 13 && s.Next > 13 {
					ends++
					return 0
				}
				return sdk.Durable
			})
			running(t, w, func() { time.Sleep(2 * time.Minute) })
			wantOnce(t, store, 400*30-1, m)
			if aside := store.lane(store.streams[stream]).SetAside; fmt.Sprint(aside) != "[{13 14}]" || ends > evidenceNeeded+6 {
				t.Errorf("stream %d: %v is set aside after %d deaths", stream, aside, ends)
			}
		})
	}
}

// Only the group that it interrupts counts against its windows.
func TestAnOutageDoesNotBreakUpTheGroups(t *testing.T) {
	for name, kind := range map[string]sdk.OutcomeKind{"dies": 0, "refuses": sdk.Retryable} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, batches, end := newTable(2500, 10), 0, time.Now().Add(3*time.Minute)
				w, m := groupWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
					if batches++; batches > 100 && time.Now().Before(end) {
						return kind
					}
					return sdk.Durable
				})
				running(t, w, func() { time.Sleep(4 * time.Minute) })
				wantOnce(t, store, 25_000, m)
				if len(store.groups) > 30 || !slices.Contains(store.groups[1:], maxGroup) {
					t.Errorf("groups of %v", store.groups)
				}
			})
		})
	}
}

// It is claimed at once only as long as it is in a group; alone, leases pace it.
func TestARefusedStreamEndsUpAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(300, 10)
		w, _ := groupWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
			if s.Stream == store.streams[7] {
				return sdk.Retryable
			}
			return sdk.Durable
		})
		running(t, w, func() { time.Sleep(5 * time.Minute) })
		if left := store.windows(); store.full(0) != 299 || len(left) != 1 || left[0].Fence > 12 || len(store.groups) != 1 {
			t.Errorf("%d streams are whole after groups of %v; left: %+v", store.full(0), store.groups, left)
		}
	})
}

func TestAGroupThatRunsOutOfTimeGoesOnAsOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(500, 10)
		w, m := groupWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { time.Sleep(time.Second); return sdk.Durable })
		w.cfg.WindowDuration = 99500 * time.Millisecond
		rebuildAll(t, w)
		if wantOnce(t, store, 5000, m); !slices.Equal(store.groups, []int{499, 399, 299, 199, 99}) {
			t.Errorf("groups of %v", store.groups)
		}
	})
}

// unreadable is a raw that passes over one stream without an error.
type unreadable struct{ *table }

func (u unreadable) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return u.ReplayWindows(ctx, []sdk.Window{w}, f)
}

func (u unreadable) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	time.Sleep(time.Millisecond)
	return u.table.ReplayWindows(ctx, slices.DeleteFunc(ws, func(w sdk.Window) bool { return w.Stream == u.streams[7] }), f)
}

func TestWhatRawDoesNotReturnStaysMissing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(50, 10)
		w, _ := groupWorker(t, store, durable)
		w.cfg.Raw, w.cfg.Bulk = unreadable{store}, unreadable{store}
		running(t, w, func() { time.Sleep(time.Minute) })
		if left := store.windows(); store.full(0) != 49 || len(left) != 1 || left[0].Fence > 4 {
			t.Errorf("%d streams are whole; left: %+v", store.full(0), left)
		}
	})
}

func TestABlockedStreamJoinsNoGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(20, 10)
		w, m := groupWorker(t, store, durable)
		w.cfg.Blocked = func(s sdk.Stream) bool { return s == store.streams[7] }
		running(t, w, func() { time.Sleep(time.Minute) })
		if len(m.sent) != 190 || !slices.Equal(store.groups, []int{18}) {
			t.Errorf("%d rows in groups of %v", len(m.sent), store.groups)
		}
	})
}

// Each group takes longer than a lease lasts.
func TestHostsShareGroupsAndKeepTheirLeases(t *testing.T) {
	for name, now := range map[string]func() time.Time{"clock": time.Now, "no clock": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := newTableIn(ledger.Env{Now: now}, 1500, 10)
				slow := func(*sdk.Span) sdk.OutcomeKind { time.Sleep(100 * time.Millisecond); return sdk.Durable }
				one, a := groupWorker(t, store, slow)
				two, b := groupWorker(t, store, slow)
				var both sync.WaitGroup
				both.Go(func() { running(t, one, func() { time.Sleep(3 * time.Minute) }) })
				both.Go(func() { running(t, two, func() { time.Sleep(3 * time.Minute) }) })
				both.Wait()
				if wantOnce(t, store, 15_000, a, b); len(store.groups) > 4 {
					t.Errorf("groups of %v", store.groups)
				}
			})
		})
	}
}

func TestADeadHostsGroupIsTakenOverInGroups(t *testing.T) {
	for name, now := range map[string]func() time.Time{"clock": time.Now, "no clock": nil} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := newTableIn(ledger.Env{Now: now}, 200, 10)
				w, m := groupWorker(t, store, durable)
				if err := w.plan(t.Context(), nil, Options{WindowRows: 10}); err != nil {
					t.Fatal(err)
				}
				for range 130 {
					_, _ = store.ClaimWindow(t.Context(), sdk.WindowClaim{Lane: copyLane, Holder: "dead", TTL: w.cfg.LeaseTTL})
				}
				running(t, w, func() {
					if time.Sleep(w.cfg.LeaseTTL - time.Second); store.full(0) != 70 {
						t.Errorf("%d streams are whole while the leases last, want 70", store.full(0))
					}
					time.Sleep(w.cfg.LeaseTTL)
				})
				if wantOnce(t, store, 2000, m); !slices.Equal(store.groups, []int{69, 130}) {
					t.Errorf("groups of %v", store.groups)
				}
			})
		})
	}
}

func TestAGroupThatLosesALeaseGivesBackTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(100, 10)
		w, _ := groupWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { time.Sleep(time.Second); return sdk.Durable })
		running(t, w, func() {
			time.Sleep(5500 * time.Millisecond)
			last := slices.MaxFunc(store.windows(), byTurn)
			_, _ = store.ClaimWindow(t.Context(), sdk.WindowClaim{Lane: copyLane, Holder: "thief", TTL: w.cfg.LeaseTTL, ID: last.ID, LeaseVersion: last.LeaseVersion})
			time.Sleep(20 * time.Second)
		})
		if n := store.full(0); n < 20 || len(store.groups) < 2 { // no lease has ended yet
			t.Errorf("%d streams are whole after groups of %v", n, store.groups)
		}
	})
}

// noBulk is a store whose plugin was replaced by an older one.
type noBulk struct{ sdk.BulkStore }

func (noBulk) ClaimWindows(context.Context, []sdk.WindowClaim) ([]sdk.RecoveryWindow, error) {
	return nil, errors.New("unknown method")
}

func TestWindowsGoAloneIfTheStoreServesNoGroups(t *testing.T) {
	for _, bulk := range []sdk.BulkStore{nil, noBulk{}} {
		synctest.Test(t, func(t *testing.T) {
			store := newTable(50, 10)
			w, m := groupWorker(t, store, durable)
			w.cfg.Bulk = bulk
			rebuildAll(t, w)
			wantOnce(t, store, 500, m)
		})
	}
}

func TestAGroupSendsOnlyTheHoles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(20, 3000)
		for _, s := range store.streams {
			store.hold(copyLane, s, coverage.Interval{From: 5, Next: 20}, coverage.Interval{From: 25, Next: 2995})
			store.setAside(s, coverage.Interval{From: 2, Next: 3})
		}
		w, m := groupWorker(t, store, durable)
		rebuildAll(t, w)
		wantOnce(t, store, 20*14, m)
	})
}
