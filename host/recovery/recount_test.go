package recovery

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
	"github.com/twg-io/twg/sdk"
)

// absentStore fails or hangs for two minutes.
type absentStore struct {
	*table
	from  time.Time
	hangs bool
}

func (s absentStore) Windows(ctx context.Context, lane string) ([]sdk.RecoveryWindow, error) {
	if away := time.Since(s.from); away > 0 && away < 2*time.Minute {
		if s.hangs {
			sinksession.Pause(ctx, 2*time.Minute-away)
		}
		return nil, errors.New("connection reset")
	}
	return s.table.Windows(ctx, lane)
}

func TestTheBacklogIsUnknownWhileTheStoreIsAway(t *testing.T) {
	for _, hangs := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			store := newTable(1, 10)
			w, _ := newWorker(t, store, func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
			w.cfg.Store = absentStore{store, time.Now().Add(80 * time.Second), hangs}
			ctx, cancel := context.WithCancel(t.Context())
			go w.Run(ctx)
			for minute, known := range []bool{true, false, false, true} {
				sinksession.Pause(ctx, time.Minute)
				if b := w.Backlog(); b.Known() != known || (b.Err == nil) != known {
					t.Errorf("hangs %t, minute %d: %+v", hangs, minute+1, b)
				}
			}
			cancel()
			synctest.Wait()
		})
	}
}

func TestTheBacklogIsUnknownUntilTheSinkWasChecked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := newWorker(t, newTable(1, 10), func(*sdk.Span) sdk.OutcomeKind { return sdk.Durable })
		w.cfg.Check = func(ctx context.Context) error {
			if sinksession.Pause(ctx, time.Minute); w.Backlog().Known() {
				t.Error("it is known already")
			}
			return nil
		}
		if _, err := w.All(t.Context()); err != nil || !w.Backlog().Known() {
			t.Errorf("%+v: %v", w.Backlog(), err)
		}
	})
}
