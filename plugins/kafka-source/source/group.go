package source

import (
	"context"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/sdk"
)

// groupCallbacks are what the client calls when the group's assignment
// changes, one at a time. It joins no new generation before they return.
type groupCallbacks struct {
	assigned, revoked, lost func(context.Context, *kgo.Client, map[string][]int32)
	// shared comes before the others when partitions were shared out eagerly.
	shared func(mine map[string][]int32)
	// admitted: the group has let this member join and read its offsets.
	admitted func()
}

func (r *reader) groupCallbacks(ctx context.Context) groupCallbacks {
	admitted := func() { r.waits.end(groupRefuses) }
	return groupCallbacks{
		admitted: admitted,
		assigned: func(_ context.Context, _ *kgo.Client, parts map[string][]int32) {
			r.joined.Store(true)
			if len(parts) == 0 {
				admitted() // there are no offsets to read
				return
			}
			r.table.assign(parts)
			r.others.join()
			r.wantAnnouncement()
			wake(r.othersWanted)
		},
		revoked: func(_ context.Context, _ *kgo.Client, parts map[string][]int32) { r.revoked(ctx, parts) },
		lost: func(_ context.Context, _ *kgo.Client, parts map[string][]int32) {
			r.joined.Store(false)
			r.givingUp(ctx, parts)
			r.lost(parts, "the group membership was lost, joining again")
			r.givenUp(ctx, parts)
		},
		shared: func(mine map[string][]int32) {
			r.lost(r.table.others(mine), "the group shares out its partitions eagerly now, and others have some of them")
		},
	}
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

const announceRetry = 500 * time.Millisecond

// announce tells the host about new assignments, with what the group has
// committed. It tries again until that is known.
func (r *reader) announce(ctx context.Context) {
	reading := attempt{subject{kind: "offsets"}, "read the topics and their committed offsets", func() bool { return len(r.table.unannounced()) > 0 }}
	for {
		var retry <-chan time.Time
		if parts := r.table.unannounced(); len(parts) > 0 {
			if err := r.announceThese(ctx, parts); err == nil {
				r.waits.end(reading.subject)
			} else if ctx.Err() == nil {
				r.retryOrHalt(reading, err)
				retry = time.After(announceRetry)
			}
			r.tellTopicsAgain() // the host has them now
		}
		select {
		case <-ctx.Done():
			return
		case <-r.announceWanted:
		case <-retry:
		}
	}
}

// announceThese announces those of parts that exist. watchMetadata looks out
// for the others.
func (r *reader) announceThese(ctx context.Context, parts []partition) error {
	missing, err := r.refreshNow(ctx)
	if err != nil {
		return err
	}
	r.survey(missing)
	// What appears while the offsets are read would seem to have none.
	parts = slices.DeleteFunc(parts, func(p partition) bool { return !r.hasPartition(p) })
	held, err := r.held(ctx)
	if err != nil {
		return err
	}
	r.announcing.Lock()
	defer r.announcing.Unlock()
	var list []sdk.Assignment
	for _, p := range parts {
		id, topicID, count, ok := r.cluster.identify(p)
		if !ok || !r.cluster.has(p) {
			continue
		}
		parts := r.partsAtFirst(id, held, count)
		if r.table.announce(p, id, topicID, parts) {
			list = append(list, r.assignment(p, id, held, parts))
		}
	}
	if len(list) == 0 {
		return nil
	}
	r.hasAnnounced = true
	return r.events.Assigned(ctx, list)
}

// held is what the group has committed; nothing where there is no group.
func (r *reader) held(ctx context.Context) (committedOffsets, error) {
	if r.set.storeManaged() {
		return nil, nil
	}
	topics := r.cluster.current()
	held, err := fetchCommitted(ctx, r.client, r.set.Group, topics)
	r.adopt(held, topics)
	return held, err
}
