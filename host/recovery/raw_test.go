package recovery

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// locked is a raw whose replays hang once they have given their rows.
type locked struct{ *table }

func (l locked) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	if _, err := l.table.Replay(ctx, w, f); err != nil {
		return nil, err
	}
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestAStopDoesNotWaitForRaw(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, stop := newTable(1, 10), make(chan struct{})
		w, sink := newWorker(t, store, durable)
		w.cfg.Raw, w.cfg.Stop = locked{store}, stop
		go w.Run(t.Context())
		synctest.Wait()
		began := time.Now()
		close(stop)
		w.Drain(t.Context())
		if took := time.Since(began); took > 0 {
			t.Errorf("the stop took %v", took)
		}
		synctest.Wait()
		wantOnce(t, store, 10, sink)
	})
}
