package recovery

import (
	"context"
	"errors"
	"sync"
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

func TestTheBacklogIsCountedWhileTheSinkIsUnreached(t *testing.T) {
	for name, c := range map[string]struct {
		check     error
		unreached bool // when the first records are written
	}{"check passes": {nil, false}, "check fails": {errors.New("connection reset"), true}} {
		synctest.Test(t, func(t *testing.T) {
			var w *Worker
			var first sync.Once
			var writing Backlog
			w, _ = newWorker(t, newTable(1, 10), func(*sdk.Span) sdk.OutcomeKind {
				first.Do(func() { writing = w.Backlog() })
				return sdk.Durable
			})
			cfg := w.cfg
			cfg.Check = func(ctx context.Context) (int64, error) {
				sinksession.Pause(ctx, time.Minute)
				if b := w.Backlog(); !b.Known() || b.Positions != 10 || !b.Unreached {
					t.Errorf("%s: during the check: %+v", name, b)
				}
				return 0, c.check
			}
			w = New(cfg)
			defer w.Leave(t.Context())
			_, err := w.Once(t.Context(), nil, Options{WindowRows: cfg.WindowRows})
			if b := w.Backlog(); !errors.Is(err, c.check) || writing.Unreached != c.unreached || b.Unreached {
				t.Errorf("%s: first %+v, then %+v: %v", name, writing, b, err)
			}
		})
	}
}
