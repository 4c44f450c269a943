package sinkkit

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Each case begins with a file that has taken batch 5.
func TestTimer(t *testing.T) {
	for name, c := range map[string]struct {
		then func(*Timer) bool
		want time.Duration
	}{
		"age":                      {func(m *Timer) bool { time.Sleep(time.Millisecond); return m.Add(6, 2, 2) }, time.Second},
		"rows":                     {func(m *Timer) bool { return m.Add(6, 10, 2) }, 0},
		"bytes":                    {func(m *Timer) bool { return m.Add(6, 2, 100<<10) }, 0},
		"flush":                    {func(m *Timer) bool { return m.Flush(5) }, 0},
		"flush of an earlier file": {func(m *Timer) bool { return m.Flush(4) }, time.Second},
		"flush waits longer":       {func(m *Timer) bool { m.limits.Grace = 4 * FlushGrace; return m.Flush(7) }, 4 * FlushGrace},
		"flush waits for batches":  {func(m *Timer) bool { return m.Flush(7) || m.Add(6, 2, 2) }, FlushGrace},
		"but not past the age":     {func(m *Timer) bool { time.Sleep(990 * time.Millisecond); return m.Flush(7) }, time.Second},
		"flush before its file":    {func(m *Timer) bool { m.Reset(); return !m.Flush(6) && m.Add(6, 1, 1) }, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			m, began := NewTimer(sdk.Session{}, testLimits), time.Now()
			m.Add(5, 1, 1)
			for due := c.then(m) || m.Due(); !due; due = m.Due() {
				<-m.C
			}
			if got := time.Since(began); got != c.want {
				t.Errorf("%s: due after %v, want %v", name, got, c.want)
			}
		})
	}
}

type buffer struct {
	host
	err error
}

func (*buffer) Add(_ context.Context, b *sdk.Batch) (bool, error) { return b.NumRows() > 1, nil }
func (b *buffer) Sync(context.Context) error                      { b.note("sync"); return b.err }

func TestDeferredSyncsWhenAskedFullOrClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b buffer
		w := Deferred(b.session(), &b)
		must(t, w.(sdk.Flusher).Flush(t.Context(), 2))
		for i, rows := range []int64{1, 1, 1, 2, 1} {
			must(t, w.Write(t.Context(), sized(t, uint64(i+1), rows, 0)))
		}
		b.want(t, "1 written, 2 written, sync, flushed 2, 3 written, 4 written, sync, flushed 4, 5 written")
		must(t, w.Close(t.Context()))
		b.want(t, "sync, flushed 5")
	})
}

func TestDeferredVouchesForNothingAfterAFailedSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := buffer{err: errors.New("I/O error")}
		w := Deferred(b.session(), &b)
		err := w.Write(t.Context(), sized(t, 1, 2, 0))
		b.err = nil
		if err == nil || w.Close(t.Context()) == nil {
			t.Error("the failure was not returned")
		}
		b.want(t, "1 written, sync")
	})
}
