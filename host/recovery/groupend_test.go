package recovery

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// countingReads counts the streams whose coverage in raw is read.
type countingReads struct {
	*table
	streams *int
}

func (c countingReads) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if lane == sdk.LaneRaw {
		*c.streams += len(streams)
	}
	return c.table.Coverage(ctx, lane, streams)
}

func TestAGroupThatWentWellDoesNotReadCoverageAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store, read := newTable(100, 10), 0
		w, m := groupWorker(t, store, durable)
		w.cfg.Store = countingReads{store, &read}
		rebuildAll(t, w)
		// Once to plan and once under the lease. The first window goes alone.
		if wantOnce(t, store, 1000, m); read != 2*100+1 {
			t.Errorf("%d reads of 100 streams", read)
		}
	})
}

// upsetEnd calls upset before the first completion of a group, which fails with its error.
type upsetEnd struct {
	*table
	upset func(*table) error
}

func (u *upsetEnd) CompleteWindows(ctx context.Context, cs []sdk.WindowCompletion) error {
	if upset := u.upset; upset != nil {
		u.upset = nil
		if err := upset(u.table); err != nil {
			return err
		}
	}
	return u.table.CompleteWindows(ctx, cs)
}

func TestAnUpsetAtAGroupsEndCostsNoLease(t *testing.T) {
	for name, upset := range map[string]func(*table) error{
		"the connection is dead": func(*table) error { return errors.New("connection reset") },
		"the sink has lost rows": func(s *table) error {
			return s.Record(context.Background(), copyLane, []sdk.CoverageRecord{{Stream: s.streams[7], Lost: []coverage.Interval{{Next: 10}}}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				store, began := newTable(100, 10), time.Now()
				w, _ := groupWorker(t, store, durable)
				w.cfg.Bulk = &upsetEnd{store, upset}
				rebuildAll(t, w)
				if took := time.Since(began); took >= w.cfg.LeaseTTL || store.full(0) != 100 || len(store.windows()) > 0 {
					t.Errorf("after %v, %d streams are whole and %d windows are left", took, store.full(0), len(store.windows()))
				}
			})
		})
	}
}
