package sinksession

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestLoopPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		failed := Round{Err: errors.New("down")}
		rounds := []Round{failed, failed, failed, {Err: failed.Err, Progress: true}, {OK: true}, failed, {OK: true, Idle: time.Second}, {Err: ErrStopped}}
		var pauses []int64
		last := time.Now()
		loop := Loop{Backoff: Backoff{Max: 300 * time.Millisecond}, OnRetry: func(error, time.Duration) {}}
		loop.Run(t.Context(), func() Round {
			pauses, last = append(pauses, time.Since(last).Milliseconds()), time.Now()
			return rounds[len(pauses)-1]
		})
		if want := []int64{0, 100, 200, 300, 100, 0, 100, 1000}; !slices.Equal(pauses, want) {
			t.Errorf("paused for %v ms, want %v", pauses, want)
		}
	})
}

func TestStopClosesTheWriterBeforeItCancelsTasks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stop := make(chan struct{})
		close(stop)
		var order []string
		err := New(stop).Serve(t.Context(),
			func(error) { synctest.Wait(); order = append(order, "close") },
			func(ctx context.Context) { <-ctx.Done(); order = append(order, "cancel") })
		if !errors.Is(err, ErrStopped) || !slices.Equal(order, []string{"close", "cancel"}) {
			t.Errorf("got %v after %v", err, order)
		}
	})
}
