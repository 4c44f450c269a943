package pipeline

import (
	"context"
	"slices"
	"time"
)

// revoke is a set of streams that the source must give up by a deadline. Until then
// their batches in flight are made durable and committed. The next owner reads
// whatever is left.
type revoke struct {
	src      *source
	streams  []*stream
	runs     []uint64
	deadline time.Time
	done     chan struct{}
}

func (a *assignments) beginRevoke(src *source, runs []uint64, deadline time.Time, done chan struct{}) {
	r := &revoke{src: src, runs: runs, deadline: deadline, done: done}
	for _, id := range runs {
		if st := a.byRun[id]; st != nil {
			r.streams = append(r.streams, st)
		}
	}
	a.log.Info("streams are being revoked", "streams", len(runs))
	a.revokes = append(a.revokes, r)
	if d := time.Until(deadline); d > 0 {
		time.AfterFunc(d, a.box.nudge)
	}
}

func (a *assignments) revoking() bool { return len(a.revokes) > 0 }

// finishRevokes ends each revoke that is fully committed, out of time, or from a
// source that is gone.
func (a *assignments) finishRevokes() {
	a.revokes = slices.DeleteFunc(a.revokes, func(r *revoke) bool {
		if a.source() == r.src && time.Now().Before(r.deadline) && !a.fullyCommitted(r.streams) {
			return false
		}
		for _, st := range r.streams {
			if a.isCurrent(st) {
				a.drop(st)
			}
		}
		a.wg.Go(func() { a.handBack(r) })
		return true
	})
}

// fullyCommitted reports whether everything read from the streams is durable and
// committed, with no commit under way that could arrive after a Drop.
func (a *assignments) fullyCommitted(streams []*stream) bool {
	if a.commits.busy {
		return false
	}
	for _, st := range streams {
		if s, ok := a.gate.Run(st.run); ok && !s.Settled() {
			return false
		}
	}
	return true
}

// handBack drops the runs at the source and lets its Revoking call return.
func (a *assignments) handBack(r *revoke) {
	defer close(r.done)
	if !r.src.isOpen() {
		return
	}
	ctx, cancel := context.WithTimeout(r.src.life, closeTimeout)
	defer cancel()
	a.lanes.recordCoverage(ctx)
	if err := r.src.reader.Drop(ctx, r.runs); err != nil {
		a.log.Debug("drop revoked streams", "error", err)
	}
}

// abandonRevokes unblocks the source's Revoking calls once the loop has ended.
func (a *assignments) abandonRevokes() {
	for _, r := range a.revokes {
		close(r.done)
	}
}
