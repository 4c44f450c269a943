package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// This file is the guarantee. A source position is committed by commit alone,
// and commit takes only Committables. An ackgate.Committable cannot be made
// outside ackgate, and ackgate makes it from durable outcomes of receipts (or
// from a Start at a position below which the store holds everything). So what
// is committed may lag what is durable but never leads it, and a crash can
// repeat records but not lose them.

// committer owns the one commit that may be under way.
type committer struct {
	*env
	gate        *ackgate.Gate
	onCommitted func(ackgate.Committable)
	turn        chan struct{} // held by the goroutine that is committing

	busy  bool
	since time.Time // when a durable position began to wait; zero if none does
	retry time.Time // the earliest next attempt after a failure
	fails int       // in a row
	stats commitStats
}

func newCommitter(e *env, gate *ackgate.Gate, onCommitted func(ackgate.Committable)) *committer {
	return &committer{env: e, gate: gate, onCommitted: onCommitted, turn: make(chan struct{}, 1)}
}

const commitTimeout = 30 * time.Second

// request is a position, and the assignment under which it is to be committed.
type request struct {
	ackgate.Committable
	tenure uint64
}

// commitReady commits what the gate has ready, one request at a time; what
// becomes ready meanwhile goes into the next.
func (cm *committer) commitReady(src *source, sending func([]ackgate.Committable) []request) (sent bool) {
	if cm.busy || !src.isOpen() || time.Now().Before(cm.retry) {
		return false
	}
	ready := sending(cm.gate.Ready(nil))
	if len(ready) == 0 {
		cm.since = time.Time{}
		return false
	}
	if cm.since.IsZero() {
		cm.since = time.Now()
	}
	cm.busy = true
	cm.wg.Go(func() {
		errs := cm.commit(src.life, src.reader, ready)
		cm.box.post(func() { cm.committed(ready, errs) })
	})
	return true
}

// commit tells a source's server how far everything is durable. It waits for
// its turn: a start may have a position of its own to commit.
func (cm *committer) commit(ctx context.Context, r sdk.Reader, ready []request) []error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	select {
	case cm.turn <- struct{}{}:
		defer func() { <-cm.turn }()
	case <-ctx.Done():
		return slices.Repeat([]error{ctx.Err()}, len(ready))
	}
	marks := make([]sdk.Mark, len(ready))
	for i, c := range ready {
		marks[i] = c.Mark()
		marks[i].Tenure = c.tenure
	}
	faultpoint.Hit("commit")
	return r.Commit(ctx, marks)
}

// committed handles the source's answer. Failed positions are retried after a
// backoff; if a stream has moved, Revoking, Lost or the source's end will say so.
func (cm *committer) committed(ready []request, errs []error) {
	cm.busy = false
	failed := cm.noteCommitted(ready, errs)
	cm.stats.add(failed)
	if failed == nil {
		cm.fails, cm.since = 0, time.Time{}
		return
	}
	cm.fails++
	if sdk.KindOf(failed) == sdk.KindFatal {
		cm.halt(fmt.Errorf("commit positions: %w", failed))
	}
	cm.retry = time.Now().Add(backoff(cm.fails))
	cm.log.Warn("commit failed; trying again", "error", failed)
}

// noteCommitted tells the gate what became of each position and returns an
// error, a fatal one if there is one.
func (cm *committer) noteCommitted(ready []request, errs []error) (failed error) {
	for i, c := range ready {
		if errs != nil && errs[i] != nil {
			cm.gate.Failed(c.Committable)
			if sdk.KindOf(failed) != sdk.KindFatal {
				failed = errs[i]
			}
			continue
		}
		cm.gate.Committed(c.Committable)
		cm.onCommitted(c.Committable)
	}
	return failed
}

// sourceGone notes that no position is waiting for a commit any more.
func (cm *committer) sourceGone() { cm.since = time.Time{} }
