package recovery

import (
	"context"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// A stream that was reset or cut goes on under a new name, with the same keys. A sink that upserts
// needs the old one first: a row that arrives after its delete is inserted.

// hasUnsent leaves out what lies behind a hole in raw, which may never be sent.
func hasUnsent(k Known) bool { return len(within(k.Missing(Options{}), 0, k.Raw.FirstHole())) > 0 }

// noteHeldUp finds the streams that get no window yet.
func (r *Worker) noteHeldUp(known []Known) {
	unsent, heldUp := map[sdk.Stream]bool{}, map[sdk.Stream]bool{}
	for _, k := range known {
		unsent[k.Stream] = hasUnsent(k)
	}
	for s, wanted := range unsent {
		if wanted && slices.ContainsFunc(r.cfg.Predecessors(s), func(p sdk.Stream) bool { return unsent[p] }) {
			if heldUp[s] = true; !r.heldUp[s] {
				r.log.Info("a stream waits until the sink has all from before its reset or truncation", "stream", s.String())
			}
		}
	}
	r.heldUp = heldUp
}

// wouldOvertake is for a window that may have been planned before the sink was emptied. own is what that has of s.
func (r *Worker) wouldOvertake(ctx context.Context, s sdk.Stream, own *coverage.Set) (bool, error) {
	earlier := r.cfg.Predecessors(s)
	if len(earlier) == 0 || len(own.Held()) > 0 {
		return false, nil
	}
	known, _, err := readCoverage(ctx, r.cfg.Store, r.cfg.Lane, earlier)
	return slices.ContainsFunc(known, hasUnsent), err
}
