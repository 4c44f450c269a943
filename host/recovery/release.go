package recovery

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/twg-io/twg/internal/grace"
	"github.com/twg-io/twg/sdk"
)

// releaseTime bounds how long a store that is away can delay the end of a run.
const releaseTime = 2 * time.Second

// Leave ends the session and gives back the windows that this worker failed at.
// While it runs their leases pace its retries; afterwards they would only keep
// the next run waiting. It works after ctx has ended too, but not beside Run or
// Once.
func (r *Worker) Leave(ctx context.Context) {
	r.Close(ctx)
	r.waitFor("", time.Time{})
	ctx, cancel := context.WithTimeout(grace.Detach(ctx), releaseTime)
	defer cancel()
	for _, id := range slices.Sorted(maps.Keys(r.claimed)) {
		err := r.cfg.Store.CompleteWindow(ctx, sdk.WindowCompletion{ID: id, Fence: r.claimed[id]})
		if err != nil && sdk.KindOf(err) != sdk.KindFenced {
			r.log.Info("could not give back recovery windows; they are free when their leases end", "lease", r.cfg.LeaseTTL, "error", err)
			return
		}
		delete(r.claimed, id)
	}
}

// keepClaims forgets the claims that others have taken over or completed.
func (r *Worker) keepClaims(windows []sdk.RecoveryWindow) {
	still := map[uint64]uint64{}
	for _, w := range windows {
		if fence, ok := r.claimed[w.ID]; ok && fence == w.Fence && w.State == sdk.WindowClaimed {
			still[w.ID] = fence
		}
	}
	r.claimed = still
}
