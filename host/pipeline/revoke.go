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
	timer    *time.Timer // wakes the loop at the deadline
	done     chan struct{}
}

func (a *assignments) beginRevoke(src *source, runs []uint64, deadline time.Time, done chan struct{}) {
	r := &revoke{src: src, streams: a.ofRuns(runs), runs: runs, deadline: deadline, done: done}
	a.log.Info("streams are being revoked", "streams", len(runs))
	a.revokes = append(a.revokes, r)
	r.timer = time.AfterFunc(time.Until(deadline), a.box.nudge)
}

// finishRevokes ends each revoke that is fully committed, out of time, or from a
// source that is gone.
func (a *assignments) finishRevokes() {
	a.revokes = slices.DeleteFunc(a.revokes, func(r *revoke) bool {
		if a.source() == r.src && time.Now().Before(r.deadline) && !a.fullyCommitted(r.streams) {
			return false
		}
		a.finishRevoke(r)
		return true
	})
}

func (a *assignments) finishRevoke(r *revoke) {
	r.timer.Stop()
	streams := slices.DeleteFunc(r.streams, func(st *stream) bool { return !a.isCurrent(st) })
	shelved := a.cfg.storeManaged() && a.fullyCommitted(streams)
	for _, st := range streams {
		st.shelved = shelved
	}
	if a.cfg.storeManaged() && !a.cfg.deliversOnce() {
		a.witnesses.add(streams)
	}
	a.drop(streams...)
	a.wg.Go(func() { a.handBack(r) })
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
		r.timer.Stop()
		close(r.done)
	}
}
