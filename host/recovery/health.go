package recovery

import (
	"context"
	"time"

	"github.com/twg-io/twg/host/internal/sinksession"
)

// health is what a worker knows of its secondary.
type health struct {
	// ended counts the sessions that have ended since it took a record. It begins with
	// one: nothing is known then.
	ended int
	// trial has the suspect that ended the last of them, and the secondary had taken
	// something just before.
	trial *search
}

// took: the secondary has taken a record.
func (h *health) took() {
	if h.trial != nil {
		h.trial.evidence++
	}
	h.ended, h.trial = 0, nil
}

// end: a session has ended; with the suspect of f, alone, or f is nil.
func (h *health) end(f *search) {
	if h.ended > 0 && h.trial != f {
		f = nil // something else ended one, too
	}
	h.ended, h.trial = h.ended+1, f
}

// few is how many positions may be missing for what the live path, or another host,
// delivers to count as an answer. With more there are others to send from here, which
// tells of this worker's own process, too.
const few = 5

// othersTime is how soon after the end of a session that must be. A secondary that was
// out may be well again a little later.
const othersTime = 10 * time.Second

// watchOthers waits for what others deliver, where nothing else can tell more of a
// suspect.
func (r *Worker) watchOthers(ctx context.Context) {
	if r.Backlog().Positions > few {
		return
	}
	before := r.held(ctx)
	for end := time.Now().Add(othersTime); before >= 0 && time.Now().Before(end) && !r.stopping(); {
		if !sinksession.Pause(ctx, time.Second) {
			return
		}
		if r.held(ctx) > before {
			r.health.took()
			return
		}
	}
}

// held counts the positions that the lane has; -1: that cannot be read now.
func (r *Worker) held(ctx context.Context) (n int64) {
	streams, err := r.cfg.Store.Streams(ctx)
	if err != nil {
		return -1
	}
	covs, err := r.cfg.Store.Coverage(ctx, r.cfg.Lane, streams)
	if err != nil {
		return -1
	}
	for _, c := range covs {
		n += positions(c.Set.Held())
	}
	return n
}
