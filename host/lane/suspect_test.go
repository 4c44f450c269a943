package lane

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// deadlySink is a sink whose process dies of some batches.
type deadlySink struct {
	sdk.Sink
	kills  func(from int64) bool
	holds  bool          // it answers when it is asked to flush
	away   time.Duration // how long no session opens after the last death that a suspect needs
	mu     sync.Mutex
	deaths int
	died   time.Time
}

var errDied = errors.New("the process died")

func (s *deadlySink) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.deaths > suspectAfter && time.Since(s.died) < s.away {
		return nil, errDied
	}
	return &deadlyWriter{s: s, ses: ses}, nil
}

type deadlyWriter struct {
	s     *deadlySink
	ses   sdk.Session
	has   []*sdk.Batch
	asked uint64
	dead  bool
}

// Write takes a batch, and looks into it after those before.
func (w *deadlyWriter) Write(_ context.Context, b *sdk.Batch) error {
	time.AfterFunc(time.Duration(b.Seq)*time.Millisecond, func() { w.work(b) })
	return nil
}

func (w *deadlyWriter) work(b *sdk.Batch) {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	if !w.dead && w.s.kills(b.Spans[0].From) {
		w.s.deaths, w.s.died, w.dead = w.s.deaths+1, time.Now(), true
		w.ses.Fail(errDied)
	}
	w.has = append(w.has, b)
	w.answer()
}

func (w *deadlyWriter) Flush(_ context.Context, seq uint64) error {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	w.asked = max(w.asked, seq)
	w.answer()
	return nil
}

func (w *deadlyWriter) answer() {
	for !w.dead && len(w.has) > 0 && (!w.s.holds || w.has[0].Seq <= w.asked) {
		w.ses.Report(sdk.AllOutcome(w.ses.ID, w.has[0], sdk.Durable, ""))
		w.has = w.has[1:]
	}
}

func (w *deadlyWriter) Close(context.Context) error { return nil }

// A batch of which the sink dies each time is found out and left to recovery.
// All others are delivered, also those that were on their way with it.
func TestABatchThatEndsEverySession(t *testing.T) {
	for _, c := range []struct {
		name   string
		kills  []int64
		holds  bool
		deaths int
	}{
		{"the first", []int64{0}, false, suspectAfter + 1},
		{"one in the middle", []int64{50}, false, suspectAfter + 1},
		{"one in the middle, and nothing is answered without a flush", []int64{50}, true, suspectAfter + 1},
		{"two that are sent together cost no more sessions than they have to", []int64{30, 50}, true, suspectAfter + 2},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sink := &deadlySink{kills: func(from int64) bool { return slices.Contains(c.kills, from) }, holds: c.holds}
				l, store := deadlyLane(t, sink)
				pass(time.Hour)
				lost := int64(10 * len(c.kills))
				held, floor := store.has()
				if s := l.Status(); held != 100-lost || s.GivenUp != lost || floor != 100 || s.Buffered != 0 || sink.deaths != c.deaths {
					t.Errorf("%d covered, %d given up, live floor %d, %d bytes buffered, %d deaths; want %d, %d, 100, 0, %d",
						held, s.GivenUp, floor, s.Buffered, sink.deaths, 100-lost, lost, c.deaths)
				}
			})
		})
	}
}

// What has ended a session may still land until the next one is open: the live
// floor stays below it that long.
func TestADeadlyBatchIsGivenUpWhenItIsSettled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &deadlySink{kills: func(from int64) bool { return from == 50 }, away: 90 * time.Minute}
		l, store := deadlyLane(t, sink)
		pass(time.Hour)
		if _, floor := store.has(); floor != 50 || l.Status().GivenUp != 0 {
			t.Errorf("no session is open: live floor %d, %d given up; want 50, 0", floor, l.Status().GivenUp)
		}
		pass(time.Hour)
		if _, floor := store.has(); floor != 100 || l.Status().GivenUp != 10 {
			t.Errorf("the next one is open: live floor %d, %d given up; want 100, 10", floor, l.Status().GivenUp)
		}
	})
}

// A target that is restarted again and again is no batch's fault.
func TestSessionsThatEndByThemselves(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &deadlySink{}
		sink.kills = func(int64) bool { return sink.deaths < suspectAfter }
		l, store := deadlyLane(t, sink)
		pass(time.Hour)
		if held, floor := store.has(); held != 100 || floor != 100 || l.Status().GivenUp != 0 {
			t.Errorf("%d covered, live floor %d, %d given up; want 100, 100, 0", held, floor, l.Status().GivenUp)
		}
	})
}

// A secondary has failed since the first session that ended, however many are
// opened and end after it, until it takes something.
func TestFailingSinceTheFirstSession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dies := true
		sink := &deadlySink{kills: func(int64) bool { return dies }}
		set := func(to bool) {
			sink.mu.Lock()
			defer sink.mu.Unlock()
			dies = to
		}
		l, _ := deadlyLane(t, sink)
		pass(time.Minute)
		if s := l.Status(); s.Restarts < 5 || time.Since(s.Failing).Round(time.Second) != time.Minute {
			t.Errorf("after a minute and %d sessions: failing since %s", s.Restarts, time.Since(s.Failing))
		}
		set(false)
		pass(time.Minute)
		set(true)
		l.Offer(positionsBatch(t, 100, 10), []sdk.RowRange{{From: 0, To: 10}})
		pass(time.Second)
		if s := l.Status(); time.Since(s.Failing) > time.Second {
			t.Errorf("it has worked, and is failing since %s", time.Since(s.Failing))
		}
	})
}

// has is how many positions are covered, and the live floor.
func (s *laneStore) has() (held, floor int64) {
	s.t.mu.Lock()
	defer s.t.mu.Unlock()
	for _, i := range s.held.Held() {
		held += i.Next - i.From
	}
	return held, s.floor
}

func pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// deadlyLane runs a lane that is offered ten batches of ten positions.
func deadlyLane(t *testing.T, sink sdk.Sink) (*Lane, *laneStore) {
	store := &laneStore{t: &target{durable: map[int64]bool{}}}
	for pos := range int64(100) {
		store.t.durable[pos] = true // what a receipt says is not these tests'
	}
	l := New(Config{Name: "copy", Sink: sink, Store: store, Buffer: 1 << 20, Attempts: 3, MaxAckDelay: time.Second,
		Limits: sdk.DefaultLimits, Logger: slog.New(slog.DiscardHandler)})
	l.Begin(modelStream, 0)
	for at := int64(0); at < 100; at += 10 {
		l.Offer(positionsBatch(t, at, 10), []sdk.RowRange{{From: 0, To: 10}})
		l.Advance(modelStream, at+10)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { defer close(done); l.Run(ctx) }()
	t.Cleanup(func() { cancel(); <-done })
	return l, store
}
