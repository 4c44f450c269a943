package source

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/sdk"
)

// groupCallbacks are what the client calls when the group's assignment
// changes, one at a time. It joins no new generation before they return.
type groupCallbacks struct {
	assigned, revoked, lost func(context.Context, *kgo.Client, map[string][]int32)
	// joining comes before each request to join a classic group, and returns the partitions to claim.
	joining func(current map[string][]int32) map[string][]int32
	// shared comes before the others when a classic group has shared out its partitions.
	shared func(mine map[string][]int32, eagerly bool)
	// admitted: the group has let this member join and read its offsets.
	admitted func()
}

func (r *reader) groupCallbacks(ctx context.Context) groupCallbacks {
	var evicted eviction
	return groupCallbacks{
		admitted: r.admitted,
		assigned: func(_ context.Context, _ *kgo.Client, parts map[string][]int32) { r.gained(evicted.added(parts)) },
		revoked:  func(_ context.Context, _ *kgo.Client, parts map[string][]int32) { r.revoked(ctx, evicted.owned(parts)) },
		lost:     func(_ context.Context, _ *kgo.Client, parts map[string][]int32) { r.lostMembership(ctx, parts) },
		joining: func(current map[string][]int32) map[string][]int32 {
			r.noticeEviction(ctx, &evicted)
			return evicted.owned(current)
		},
		shared: func(mine map[string][]int32, eagerly bool) {
			r.noticeEviction(ctx, &evicted)
			if evicted.mine = mine; eagerly {
				r.lost(r.table.others(mine), "the group shares out its partitions eagerly now, and others have some of them")
			}
		},
	}
}

func (r *reader) admitted() { r.waits.end(groupRefuses) }

func (r *reader) gained(parts map[string][]int32) {
	r.joined.Store(true)
	if len(parts) == 0 {
		r.admitted() // there are no offsets to read
		return
	}
	r.table.assign(parts)
	r.others.join()
	r.wantAnnouncement()
	wake(r.othersWanted)
}

func (r *reader) lostMembership(ctx context.Context, parts map[string][]int32) {
	r.joined.Store(false)
	r.givingUp(ctx, parts)
	r.lost(parts, "the group membership was lost, joining again")
	r.givenUp(ctx, parts)
}

// revoked gives the host time to make durable and commit what is in flight,
// while commits are served. When it returns, no commit of these partitions is
// under way or will follow.
func (r *reader) revoked(ctx context.Context, parts map[string][]int32) {
	if len(parts) == 0 {
		return
	}
	r.announcing.Lock() // the host hears of a stream before it hears of its end
	runs := r.table.halt(parts)
	r.announcing.Unlock()
	r.givingUp(ctx, parts)
	defer r.givenUp(ctx, parts)
	deadline := time.Now().Add(r.set.RevokeTimeout)
	if len(runs) > 0 && ctx.Err() == nil {
		wait, cancel := context.WithDeadline(ctx, deadline)
		err := r.events.Revoking(wait, runs, deadline)
		cancel()
		if err != nil && ctx.Err() == nil {
			r.log.Warn("partitions were revoked before the host had finished with them", "runs", len(runs), "error", err)
		}
	}
	if gone := r.table.remove(parts); ctx.Err() == nil {
		sdk.Withdraw(r.events, gone.streams)
	}
	r.commits.wait()
}

// givingUp tells the host, before it forgets partitions, that others have to
// read them on: otherwise it could think that it has caught up.
func (r *reader) givingUp(ctx context.Context, parts map[string][]int32) {
	if ctx.Err() == nil { // else the source is being closed
		r.others.leave(parts, true)
		r.tellTopicsAgain()
	}
}

func (r *reader) givenUp(ctx context.Context, parts map[string][]int32) {
	r.others.leave(parts, false)
	if ctx.Err() == nil {
		r.tellTopicsAgain()
	}
	wake(r.othersWanted)
}

// lost ends runs of which the group has already disposed.
func (r *reader) lost(parts map[string][]int32, why string) {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	gone := r.table.remove(parts)
	if len(gone.runs) > 0 {
		r.log.Warn(why, "runs", len(gone.runs))
	}
	r.tellLost(gone)
}

// tellLost is called with announcing held, so that it cannot undo a new announcement.
func (r *reader) tellLost(gone removal) {
	if len(gone.runs) > 0 {
		r.events.Lost(gone.runs)
	}
	sdk.Withdraw(r.events, gone.streams)
}
