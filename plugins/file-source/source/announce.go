package source

import (
	"context"
	"time"

	"github.com/twg-io/twg/sdk"
)

const (
	// announceAtOnce bounds one announcement: the host starts the streams of
	// one together.
	announceAtOnce = 1024
	// maxHeld bounds the streams that the host carries, as long as there are
	// some that it can be asked to forget.
	maxHeld = 4096
	// giveUpTime bounds how long the host may take to make streams durable and forget
	// them. It outlasts an outage of the sink: what the host holds may be deleted here.
	giveUpTime = 24 * time.Hour
	// gather lets streams that can be given up come together: each round costs
	// the sink a commit for those that take their place.
	gather = 200 * time.Millisecond
)

// announce tells the host about streams, and asks it to forget those that are
// done where it carries many, or whose files are gone.
func (r *reader) announce(ctx context.Context) {
	for {
		streams, leaving, err := r.table.next(ctx, r.mostHeld)
		if err == nil && len(leaving) > 0 {
			err = r.giveUp(ctx, leaving)
		}
		if 0 < len(leaving) && len(leaving) < announceAtOnce {
			rest(ctx, gather)
		}
		if err == nil && len(streams) > 0 {
			err = r.events.Assigned(ctx, assignments(streams))
		}
		if err != nil {
			r.fail(ctx, err)
			return
		}
	}
}

// rest waits, or less if ctx ends.
func rest(ctx context.Context, d time.Duration) {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
	case <-ctx.Done():
	}
}

func assignments(streams []sdk.Stream) []sdk.Assignment {
	out := make([]sdk.Assignment, len(streams))
	for i, s := range streams {
		out[i] = sdk.Assignment{Stream: s, Committed: sdk.NoPosition, Initial: sdk.StartEarliest}
	}
	return out
}

// giveUp asks the host to drop runs, once what was delivered of them is durable.
func (r *reader) giveUp(ctx context.Context, runs []uint64) error {
	err := r.events.Revoking(ctx, runs, time.Now().Add(giveUpTime))
	if ctx.Err() != nil {
		return err
	}
	if left := r.table.stillLeaving(runs); len(left) > 0 {
		r.log.Warn("the host did not give up streams in time", "streams", len(left))
		r.events.Lost(left)
		return r.table.drop(ctx, left)
	}
	return nil
}

// next waits until there are streams to announce, with fewer than most of them
// held, or runs to give up.
func (t *table) next(ctx context.Context, most int) (streams []sdk.Stream, leaving []uint64, err error) {
	err = t.await(ctx, func() bool {
		if t.looks == 0 {
			return false // a log is announced with its rotations, which are found last
		}
		if t.listing && len(t.waiting) < announceAtOnce {
			return false // each announcement costs the sink a commit
		}
		room := most - len(t.held)
		leaving = t.leave(len(t.waiting) > 0 && room <= 0)
		// The two streams of a copy stay together, since each waits for the other's start.
		for half := false; len(t.waiting) > 0 && (half || len(streams) < min(room, announceAtOnce)); {
			f := t.waiting[0]
			t.waiting, half = t.waiting[1:], f.copy != ""
			if f.gone {
				f.state = resting
				t.forget(f)
				continue
			}
			f.state, f.fresh = announced, true
			t.unstarted++
			t.held[f] = struct{}{}
			streams = append(streams, f.stream)
		}
		if len(streams) > 0 {
			t.announced()
		}
		return len(streams) > 0 || len(leaving) > 0
	})
	return streams, leaving, err
}
