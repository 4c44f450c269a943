package wire

import (
	"context"
	"errors"
	"math"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestCredit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCredit(true)
		took := make(chan error, 1)
		take := func(n int64) {
			go func() { took <- c.take(t.Context(), t.Context(), n) }()
			synctest.Wait()
		}
		blocked := func(what string) {
			t.Helper()
			select {
			case err := <-took:
				t.Errorf("%s: not blocked (%v)", what, err)
			default:
			}
		}
		take(10)
		blocked("no credit")
		_ = c.add(1, 0)
		synctest.Wait()
		blocked("no batches")
		_ = c.add(0, 2)
		if err := <-took; err != nil { // one may overdraw
			t.Error(err)
		}
		take(1)
		blocked("overdrawn")
		_ = c.add(9, 0)
		synctest.Wait()
		blocked("nothing left")
		_ = c.add(1, 0)
		if err := <-took; err != nil {
			t.Error(err)
		}
	})
}

func TestCreditEndsWithEitherContext(t *testing.T) {
	c := newCredit(false)
	life, end := context.WithCancelCause(t.Context())
	end(errAborted)
	if _, err := c.wait(t.Context(), life); !errors.Is(err, errAborted) {
		t.Errorf("the stream's end gives %v", err)
	}
	if _, err := c.wait(ended(), t.Context()); !errors.Is(err, context.Canceled) {
		t.Errorf("the caller's end gives %v", err)
	}
}

func TestCreditThatIsNone(t *testing.T) {
	c := newCredit(true)
	for _, x := range [][2]int64{{-1, 0}, {0, -1}} {
		if err := c.add(x[0], x[1]); !errors.Is(err, ErrProtocol) {
			t.Errorf("credit %v: %v", x, err)
		}
	}
	for range 3 {
		if err := c.add(math.MaxInt64, math.MaxInt64); err != nil {
			t.Error(err)
		}
	}
	if n, err := c.wait(t.Context(), t.Context()); n != math.MaxInt64 || err != nil {
		t.Errorf("much credit is %d, %v", n, err)
	}
	if c.spend(5); !c.spend(1) {
		t.Error("much credit is not enough")
	}
}

// Readers that always have more, and ask before each batch as sources do, take turns.
func TestCreditGoesInOrderOfArrival(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const readers, rounds = 5, 200
		c := newCredit(false)
		var sent [readers]atomic.Int64
		for i := range sent {
			go readWhileGranted(t.Context(), c, &sent[i])
			synctest.Wait()
		}
		for range readers * rounds {
			_ = c.add(1, 0)
			synctest.Wait()
		}
		for i := range sent {
			if n := sent[i].Load(); n < rounds/2 {
				t.Errorf("reader %d has sent %d batches, want about %d", i, n, rounds)
			}
		}
	})
}

func readWhileGranted(ctx context.Context, c *credit, sent *atomic.Int64) {
	for {
		if _, err := c.wait(ctx, ctx); err != nil || c.take(ctx, ctx, 1) != nil {
			return
		}
		sent.Add(1)
	}
}

func TestCreditPassesOverThoseWhoGaveUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCredit(false)
		impatient, giveUp := context.WithCancel(t.Context())
		var sent [3]atomic.Int64
		for i, ctx := range []context.Context{impatient, impatient, t.Context()} {
			go readWhileGranted(ctx, c, &sent[i])
			synctest.Wait()
		}
		giveUp()
		synctest.Wait()
		_ = c.add(3, 0)
		synctest.Wait()
		if n := sent[2].Load(); n != 3 {
			t.Errorf("the reader that is left has sent %d batches, want 3", n)
		}
	})
}
