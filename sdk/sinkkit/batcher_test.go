package sinkkit

import (
	"context"
	"errors"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

var testLimits = Limits{Rows: 10, Bytes: 100 << 10, Age: time.Second}

func draining(commit func([]*Job) error) Worker {
	return func(ctx context.Context, q *Queue) error {
		return q.Drain(ctx, func(_ context.Context, jobs []*Job) error { return commit(jobs) })
	}
}

func durable(p *Part) sdk.Outcome { return p.Outcome(sdk.Durable, "") }

// A batch comes every 400 ms, and then the session is closed.
func TestBatcherJoinsUpToItsLimits(t *testing.T) {
	for name, c := range map[string]struct {
		rows, kib   int64
		granularity sdk.Granularity
		want        string
	}{
		"age":         {rows: 1, want: "3 at 1s, 1 at 1.6s"},
		"rows":        {rows: 5, want: "2 at 400ms, 2 at 1.2s"},
		"typed bytes": {rows: 1, kib: 40, want: "2 at 800ms, 2 at 1.6s"},
		"too large":   {rows: 1, kib: 500, want: "1 at 0s, 1 at 400ms, 1 at 800ms, 1 at 1.2s"},
		"by record":   {rows: 1, granularity: sdk.GranularityRecord, want: "1 at 0s, 1 at 400ms, 1 at 800ms, 1 at 1.2s"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				h, began := &host{}, time.Now()
				w := NewBatcher(sdk.Session{Granularity: c.granularity}, testLimits)
				w.Run(draining(func(jobs []*Job) error { h.note("%d at %v", len(jobs), time.Since(began)); return nil }))
				for seq := range uint64(4) {
					must(t, w.Write(t.Context(), sized(t, seq+1, c.rows, c.kib)))
					time.Sleep(400 * time.Millisecond)
				}
				must(t, w.Close(t.Context()))
				h.want(t, c.want)
				if err := w.Write(t.Context(), sized(t, 5, 1, 0)); !errors.Is(err, ErrClosed) {
					t.Errorf("after Close: %v", err)
				}
			})
		})
	}
}

// blocked has one batch in a commit that waits for its result, and a full queue.
func blocked(t *testing.T, h *host) (*Batcher, chan<- error) {
	w, result := NewBatcher(h.session(), testLimits), make(chan error)
	w.Run(draining(func(jobs []*Job) error {
		err := <-result
		if err == nil {
			w.Answer(jobs, durable)
		}
		return err
	}))
	must(t, w.Write(t.Context(), sized(t, 1, 1, 100)))
	must(t, w.Write(t.Context(), sized(t, 2, 1, 100)))
	synctest.Wait()
	return w, result
}

func TestWriteWaitsForRoomUntilTheSessionFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, full := &host{}, errors.New("disk full")
		w, result := blocked(t, h)
		ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
		defer cancel()
		if err := w.Write(ctx, sized(t, 3, 1, 0)); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("with a full queue: %v", err)
		}
		time.AfterFunc(time.Hour, func() { result <- full })
		if err := w.Write(t.Context(), sized(t, 4, 1, 0)); !errors.Is(err, full) || !errors.Is(w.Close(t.Context()), full) {
			t.Errorf("after the failure: %v", err)
		}
		w.Fail(errors.New("again"))
		h.want(t, "failed: disk full")
	})
}

func TestSpansAndRefusalsTakeRoom(t *testing.T) {
	var spans []sdk.Span
	for p := range int32(60) {
		spans = append(spans, sdk.Span{Stream: sdk.Stream{Partition: p}, Next: 1})
	}
	synctest.Test(t, func(t *testing.T) {
		h, w := &host{}, NewBatcher(sdk.Session{}, testLimits)
		w.Run(draining(func(jobs []*Job) error { h.note("%d", len(jobs)); return nil }))
		must(t, w.Write(t.Context(), &sdk.Batch{Seq: 1, Spans: spans}))
		must(t, w.Write(t.Context(), &sdk.Batch{Seq: 2, Spans: spans}))
		must(t, w.Close(t.Context()))
		h.want(t, "1, 1")
	})
	if got := Weight(&sdk.Batch{Typed: &sdk.Typed{Refused: make([]sdk.Refusal, 1000)}}); got < 1000*int64(reflect.TypeFor[sdk.Refusal]().Size()) {
		t.Errorf("a thousand refusals weigh %d bytes", got)
	}
}

func TestNextSessionWaitsForTheAbortedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var h host
		var sessions Sessions[*Batcher]
		w, result := blocked(t, &h)
		open := func() {
			_, _ = sessions.Open(t.Context(), func() (*Batcher, error) { h.note("opened"); return w, nil })
		}
		open()
		go open()
		h.want(t, "opened")
		result <- nil
		h.want(t, "opened") // no receipt, and the queued batch is never begun
	})
}

func TestStreamsKeepToTheirWorkers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var first, second host
		noting := func(h *host) Worker {
			return draining(func(jobs []*Job) error {
				for _, j := range jobs {
					h.note("%s of %d", j.Parts[0].Span.Stream, len(j.Parts))
				}
				return nil
			})
		}
		w, x, y := NewBatcher(sdk.Session{}, testLimits), sdk.Span{Stream: streamX}, sdk.Span{Stream: streamY}
		w.Run(noting(&first), noting(&second))
		must(t, w.Write(t.Context(), &sdk.Batch{Spans: []sdk.Span{x, y}}))
		must(t, w.Write(t.Context(), &sdk.Batch{Spans: []sdk.Span{y}}))
		must(t, w.Close(t.Context()))
		first.want(t, "x/0 of 1")
		second.want(t, "y/0 of 1, y/0 of 1")
	})
}

func TestEndlessStreamsKeepToTheirWorkersInBoundedMemory(t *testing.T) {
	w, load := NewBatcher(sdk.Session{}, testLimits), [2]int{}
	w.Run(draining(nil), draining(nil))
	for i := range int32(3 * maxTurns) {
		worker := w.workerFor(t.Context(), sdk.Stream{Partition: i})
		if load[worker]++; worker != w.workerFor(t.Context(), sdk.Stream{Partition: i}) {
			t.Fatalf("stream %d has changed its worker", i)
		}
	}
	if len(w.workerOf) > maxTurns || min(load[0], load[1]) < maxTurns {
		t.Errorf("%d streams are remembered, and the workers have %v", len(w.workerOf), load)
	}
	must(t, w.Close(t.Context()))
}

func TestAnswerFenced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, stale := &host{}, &Part{}
		jobs := []*Job{{Batch: &sdk.Batch{Seq: 1}, Parts: []*Part{{}}}, {Batch: &sdk.Batch{Seq: 2}, Parts: []*Part{{}, stale}}}
		w := NewBatcher(h.session(), testLimits)
		w.Answer(w.AnswerFenced(jobs, func(p *Part) string { return map[*Part]string{stale: "taken over"}[p] }), durable)
		h.want(t, "2 retryable, 2 fenced, 1 durable")
	})
}
