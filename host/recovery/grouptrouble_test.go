package recovery

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// damaged is a raw that can never read one stream.
type damaged struct {
	*table
	stream sdk.Stream
}

func (d damaged) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return d.ReplayWindows(ctx, []sdk.Window{w}, f)
}

func (d damaged) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	bad := slices.IndexFunc(ws, func(w sdk.Window) bool { return w.Stream == d.stream })
	if bad < 0 {
		return d.table.ReplayWindows(ctx, ws, f)
	}
	_, _ = d.table.ReplayWindows(ctx, ws[:bad/2], f)
	return nil, sdk.Errorf(sdk.KindFatal, "replay", "a damaged file")
}

// queueing is a sink that takes batches at once, and answers one after another. What it
// has taken lands even if the session ends.
type queueing struct {
	*moody
	each time.Duration
}

func (q queueing) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	w := queue{make(chan *sdk.Batch, 10_000), make(chan struct{})}
	go func() {
		defer close(w.ended)
		for b := range w.batches {
			time.Sleep(q.each)
			_ = (&moodyWriter{q.moody, ses}).Write(context.Background(), b)
		}
	}()
	return w, nil
}

type queue struct {
	batches chan *sdk.Batch
	ended   chan struct{}
}

func (q queue) Write(_ context.Context, b *sdk.Batch) error { q.batches <- b; return nil }
func (q queue) Close(context.Context) error                 { close(q.batches); <-q.ended; return nil }

// Each run has a new worker, and ends at its first fatal error.
func TestAFatalErrorInAGroupIsLeftToItsWindow(t *testing.T) {
	for _, bad := range []int{1, 300, 599} {
		synctest.Test(t, func(t *testing.T) {
			store, sinks := newTable(600, 10), []*moody{}
			for range 2 {
				w, m := groupWorker(t, store, durable)
				raw := damaged{store, store.streams[bad]}
				w.cfg.Raw, w.cfg.Bulk, w.cfg.Sink, sinks = raw, raw, queueing{m, time.Millisecond}, append(sinks, m)
				if _, err := w.All(t.Context()); sdk.KindOf(err) != sdk.KindFatal || !strings.Contains(err.Error(), raw.stream.String()) {
					t.Errorf("stream %d: %v", bad, err)
				}
			}
			if store.full(0) != 599 {
				t.Errorf("stream %d: %d of the 599 others are whole", bad, store.full(0))
			}
			wantNoneTwice(t, sinks...)
		})
	}
}

func TestAStopDoesNotWaitForAWholeGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, stop := newTable(1000, 10), make(chan struct{})
		w, m := groupWorker(t, store, durable)
		w.cfg.Sink, w.cfg.Stop = queueing{m, 50 * time.Millisecond}, stop
		began := time.Now()
		time.AfterFunc(10*time.Second, func() {
			if n := store.full(0); n < 50 {
				t.Errorf("only %d streams are recorded while the group goes on", n)
			}
			close(stop)
		})
		rebuildAll(t, w)
		if took := time.Since(began); took > 17*time.Second || len(m.sent) != 10*store.full(0) {
			t.Errorf("ended after %v; %d rows were confirmed, and %d streams recorded", took, len(m.sent), store.full(0))
		}
	})
}

func TestARefusalCostsAGroupOneResend(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, refusals := newTable(100, 10), 0
		w, _ := groupWorker(t, store, func(s *sdk.Span) sdk.OutcomeKind {
			if s.Stream.Topic >= "t9" { // eleven streams
				refusals++
				return sdk.Retryable
			}
			return sdk.Durable
		})
		w.cfg.LeaseTTL = time.Hour
		running(t, w, func() { time.Sleep(10 * time.Minute) })
		if want := 11 * (groupAttempts + w.cfg.Attempts); refusals != want {
			t.Errorf("%d refusals, want %d", refusals, want)
		}
	})
}
