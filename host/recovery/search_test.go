package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// dies returns an answer to all but what the process dies of, and counts its ends, and
// the batches that it was sent.
func dies(of ...int64) (answer func(*sdk.Span) sdk.OutcomeKind, ends, batches *int) {
	ends, batches = new(int), new(int)
	return func(s *sdk.Span) sdk.OutcomeKind {
		*batches++
		if slices.ContainsFunc(of, func(p int64) bool { return p >= s.From && p < s.Next }) {
			*ends++
			return 0
		}
		return sdk.Durable
	}, ends, batches
}

// Records of which the secondary's process dies are found and set aside; all others
// are there, each once.
func TestDeadlyRecordsAreSetAside(t *testing.T) {
	for name, deadly := range map[string][]int64{
		"one": {437}, "the first": {0}, "near the end": {990},
		"more than may end sessions in a row": {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, "two in a batch": {433, 436}, "neighbours": {500, 501, 502}, "far from each other": {3, 990},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store := newTable(1, 1000)
				answer, ends, batches := dies(deadly...)
				w, m := newWorker(t, store, answer)
				running(t, w, func() { time.Sleep(time.Hour) })
				for p := range int64(1000) {
					want := 1
					if slices.Contains(deadly, p) {
						want = 0
					}
					if n := m.sent[fmt.Sprint("t0/", p)]; n != want {
						t.Errorf("%d was confirmed %d times, want %d", p, n, want)
					}
				}
				var aside coverage.Set
				for _, p := range deadly {
					aside.AddHeld(coverage.Interval{From: p, Next: p + 1})
				}
				if got := store.lane(store.streams[0]).SetAside; !slices.Equal(got, aside.Held()) || len(store.windows()) > 0 {
					t.Errorf("set aside %v, want %v; %d windows are left", got, aside.Held(), len(store.windows()))
				}
				if most := len(deadly) * (evidenceNeeded + 3); *ends > most {
					t.Errorf("the process died %d times, want at most %d", *ends, most)
				}
				if most := 100 + len(deadly)*(evidenceNeeded+25); *batches > most {
					t.Errorf("%d batches were sent, want at most %d: raw has 100", *batches, most)
				}
			})
		})
	}
}

// broken answers nothing while it is true.
type broken struct{ atomic.Bool }

func (b *broken) answer(*sdk.Span) sdk.OutcomeKind {
	if b.Load() {
		return 0
	}
	return sdk.Durable
}

func wantNoneAside(t *testing.T, store *table) {
	t.Helper()
	for _, s := range store.streams {
		if a := store.lane(s).SetAside; len(a) > 0 {
			t.Errorf("%v of %s are set aside", a, s)
		}
	}
}

// A secondary that takes nothing, nothing more, or something now and then is not the
// records' fault.
func TestABrokenSecondaryBlamesNoRecord(t *testing.T) {
	for name, takes := range map[string]func(n int) bool{
		"from the start": func(int) bool { return false },
		"after a while":  func(n int) bool { return n < 30 && n != 15 },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				const streams, rows = 3, 200
				store, b, n := newTable(streams, rows), &broken{}, 0
				b.Store(true)
				w, _ := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
					if n++; takes(n) {
						return sdk.Durable
					}
					return b.answer(s)
				})
				running(t, w, func() {
					time.Sleep(3 * time.Hour)
					b.Store(false)
					time.Sleep(10 * time.Minute)
				})
				wantNoneAside(t, store)
				if n := store.full(0); n != streams {
					t.Errorf("%d of %d streams were rebuilt once it took them", n, streams)
				}
			})
		})
	}
}

// Sessions that end in a pattern look like records to blame. What can be found out is,
// and little is left: one in two hundred.
func TestEverySecondWriteFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, n := newTable(3, 200), 0
		w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
			if n++; n%2 == 0 {
				return 0
			}
			return sdk.Durable
		})
		running(t, w, func() { time.Sleep(3 * time.Hour) })
		for _, s := range store.streams {
			if a := positions(store.lane(s).SetAside); a > 1 {
				t.Errorf("%d of %s are set aside", a, s)
			}
		}
	})
}

// second is a secondary whose process dies in its second session.
type second struct {
	*moody
	sessions int
}

func (x *second) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	x.sessions++
	return x.moody.Open(ctx, ses)
}

func TestASecondSessionIsNoRecordsFault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, x, n := newTable(1, 300), &second{}, 0
		w, m := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
			if n++; x.sessions == 2 || n == 3 || n == 4 {
				x.sessions = 0
				return 0
			}
			return sdk.Durable
		})
		x.moody, w.cfg.Sink = m, x
		running(t, w, func() { time.Sleep(3 * time.Hour) })
		wantNoneAside(t, store)
	})
}

// It is out, but for a moment of health now and then.
func TestAnOutageWithMomentsOfHealth(t *testing.T) {
	for _, moment := range []int64{0, 1, 5, 20} {
		synctest.Test(t, func(t *testing.T) {
			store, up := newTable(3, 200), &atomic.Int64{}
			w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind {
				if up.Add(-1) < 0 {
					return 0
				}
				return sdk.Durable
			})
			if moment == 0 { // windows of a record each
				w.cfg.WindowRows, moment = 1, 1
			}
			running(t, w, func() {
				for range 6 {
					time.Sleep(30 * time.Minute)
					up.Store(moment)
				}
				time.Sleep(time.Hour)
			})
			wantNoneAside(t, store)
		})
	}
}

// The only records that are missing, of which the process dies, are set aside once the
// secondary has taken others from somebody else, and not before.
func TestTheOnlyMissingRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 10_000)
		s := store.streams[0]
		store.hold(copyLane, s, coverage.Interval{Next: 40})
		store.hold(copyLane, s, coverage.Interval{From: 41, Next: 7000})
		store.hold(copyLane, s, coverage.Interval{From: 7001, Next: 10_000})
		answer, ends, _ := dies(40, 7000)
		w, _ := newWorker(t, store, answer)
		running(t, w, func() {
			time.Sleep(time.Hour)
			wantNoneAside(t, store)
			if most := 2 * (int(time.Hour/CheckEvery) + 2); *ends > most {
				t.Errorf("in a quiet hour the process died %d times, want at most %d", *ends, most)
			}
			for at := int64(10_000); at < 11_000; at++ {
				store.hold(copyLane, s, coverage.Interval{From: at, Next: at + 1})
				time.Sleep(5 * time.Second)
			}
		})
		if a := store.lane(s).SetAside; len(a) != 2 || len(store.windows()) > 0 {
			t.Errorf("%v are set aside, %d windows are left", a, len(store.windows()))
		}
	})
}

// While much is missing, what the live path delivers says nothing of this worker's own
// process, which may be broken alone.
func TestTheLivePathProvesLittle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 7)
		w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return 0 })
		running(t, w, func() {
			for at := int64(1000); at < 5000; at++ {
				store.hold(copyLane, store.streams[0], coverage.Interval{From: at, Next: at + 1})
				time.Sleep(5 * time.Second)
			}
		})
		wantNoneAside(t, store)
	})
}

// crashing is a secondary whose server is away for a while after each end.
type crashing struct {
	*moody
	until time.Time
}

func (c *crashing) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	if time.Now().Before(c.until) {
		return nil, errors.New("the database system is in recovery mode")
	}
	return c.moody.Open(ctx, ses)
}

// A record that crashes the server, and one that is found after an outage, keep nothing
// behind them from being sent.
func TestRecordsBehindADeadlyOne(t *testing.T) {
	for name, c := range map[string]struct{ away, outage time.Duration }{"it crashes the server": {15 * time.Second, 0}, "after an outage": {0, time.Hour}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, sink, began := newTable(1, 100), &crashing{}, time.Now()
				w, m := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
					if s.From == 0 || time.Since(began) < c.outage {
						sink.until = time.Now().Add(c.away)
						return 0
					}
					return sdk.Durable
				})
				sink.moody, w.cfg.Sink = m, sink
				running(t, w, func() { time.Sleep(c.outage + time.Hour) })
				s := store.streams[0]
				if a := store.lane(s).SetAside; !store.lane(s).Set.Covers(coverage.Interval{From: 1, Next: 100}) || len(a) != 1 || a[0].Next != 1 {
					t.Errorf("it has %v, set aside are %v", store.lane(s).Set.Held(), a)
				}
			})
		})
	}
}

// Positions without a record say nothing of how the secondary takes records.
func TestEmptySpansAreNoEvidence(t *testing.T) {
	store := newTable(1, 100)
	r, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
	ses, err := r.session(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	d, l := deliveryOf(r, ses, store.streams[0], coverage.Interval{Next: 100})
	for _, c := range []struct {
		send func() error
		took bool
	}{
		{func() error {
			l.read.AddHeld(coverage.Interval{From: 50, Next: 60})
			return d.sendEmptySpans(t.Context())
		}, false},
		{func() error { return d.sendMissing(t.Context(), replayedFrame(t, store.streams[0], 10)) }, true},
	} {
		if err := errors.Join(c.send(), d.record(t.Context())); err != nil || d.tookRecords != c.took {
			t.Errorf("tookRecords is %t, want %t (%v)", d.tookRecords, c.took, err)
		}
	}
}

// A secondary that takes nothing is given up soon, and stays reported as failing.
func TestASecondaryThatTakesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, began := newTable(10, 5000), time.Now()
		ends := 0
		w, _ := newWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind { ends++; return 0 })
		_, err := w.All(t.Context())
		if took := time.Since(began); !errors.Is(err, errSessionsKeepFailing) || ends > 40 || took > 5*time.Minute {
			t.Errorf("after %v and %d sessions: %v", took, ends, err)
		}
		w, _ = newWorker(t, newTable(1, 100), func(*sdk.Span) sdk.OutcomeKind { return 0 })
		running(t, w, func() {
			for range 100 {
				time.Sleep(time.Minute)
				if w.Backlog().Err == nil {
					t.Fatal("no error")
				}
			}
		})
	})
}

// Of the last record nothing can tell whether it is to blame. The error names it. In a
// retry it stays set aside, and the others that were are sent.
func TestTheLastRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 100)
		s := store.streams[0]
		answer, _, _ := dies(99)
		w, _ := newWorker(t, store, answer)
		if _, err := w.All(t.Context()); !errors.Is(err, errInconclusive) || !strings.Contains(err.Error(), "the record at 99") {
			t.Error(err)
		}
		wantNoneAside(t, store)
		for _, left := range store.windows() {
			store.Apply(ledger.Change{Gone: []uint64{left.ID}})
		}
		store.book(copyLane, s, ledger.Delta{Lost: []coverage.Interval{{Next: 100}}})
		store.hold(copyLane, s, coverage.Interval{Next: 95})
		store.setAside(s, coverage.Interval{From: 95, Next: 100})
		for range 3 {
			if _, err := w.Once(t.Context(), nil, Options{WindowRows: 100, RetrySetAside: true}); err != nil {
				t.Error(err)
			}
		}
		if !store.lane(s).Set.Covers(coverage.Interval{Next: 99}) || len(store.windows()) > 0 || w.Retrying() > 0 {
			t.Errorf("it has %v, %d windows are left, %d to be sent again", store.lane(s).Set.Held(), len(store.windows()), w.Retrying())
		}
	})
}

// Behind the suspect a large frame is not cut into single records: each piece carries it
// whole.
func TestPiecesGrow(t *testing.T) {
	s := sdk.Stream{Cluster: "c", Topic: "t"}
	f := &search{groupSize: 1, growFrom: 10}
	out := f.split(replayedFrame(t, s, 2000).Frame, newPart(sdk.Span{Stream: s, Next: 2000}, sdk.RowRange{To: 2000}))
	if rows := out[len(out)-1].batch.Rows[0]; len(out) > 22 || rows.To != 2000 {
		t.Errorf("%d pieces, up to record %d", len(out), rows.To)
	}
}

// full is a secondary that reports an error of its own for one record, as a disk does that
// has room for the small ones only.
type full struct {
	*moody
	at    int64
	ended int
}

func (f *full) Open(ctx context.Context, ses sdk.Session) (sdk.Writer, error) {
	w, err := f.moody.Open(ctx, ses)
	return fullWriter{w, f, ses}, err
}

type fullWriter struct {
	sdk.Writer
	f   *full
	ses sdk.Session
}

func (w fullWriter) Write(ctx context.Context, b *sdk.Batch) error {
	if s := &b.Spans[0]; s.From <= w.f.at && w.f.at < s.Next {
		w.f.ended++
		w.ses.Fail(sdk.Errorf(sdk.KindRetryable, "write file", "no space left on device"))
		return errors.New("the stream has ended")
	}
	return w.Writer.Write(ctx, b)
}

// What a sink reports itself is no record's fault. All others are sent, and the record
// again when its window's lease is over.
func TestAFullDiskBlamesNoRecord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := newTable(1, 1000)
		w, m := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		sink := &full{moody: m, at: 500}
		w.cfg.Sink = sink
		running(t, w, func() { time.Sleep(time.Hour) })
		wantNoneAside(t, store)
		if n := positions(store.lane(store.streams[0]).Set.Held()); n != 999 || w.Backlog().Err == nil {
			t.Errorf("%d of 999 others were rebuilt, and the error is %v", n, w.Backlog().Err)
		}
		if most := 3 * int(time.Hour/w.cfg.LeaseTTL); sink.ended > most {
			t.Errorf("it was tried %d times in an hour, want at most %d", sink.ended, most)
		}
		sink.at = -1
		running(t, w, func() { time.Sleep(time.Minute) })
		if store.full(0) != 1 {
			t.Error("it was not rebuilt once there was room")
		}
	})
}
