package source

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/twg-io/twg/sdk"
)

const lagEvery = time.Second

// reportLag tells the host about once a second, and soon after a Start, where
// the running streams end.
func (r *reader) reportLag(ctx context.Context) {
	tick := time.NewTicker(lagEvery)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-r.lagWanted:
		}
		if lags := r.measureLag(ctx); len(lags) > 0 && ctx.Err() == nil {
			r.events.Lag(lags)
		}
	}
}

// measureLag asks where the running streams end. What cannot be had now comes
// with the next tick.
func (r *reader) measureLag(ctx context.Context) []sdk.Lag {
	running := r.table.running()
	if len(running) == 0 {
		return nil
	}
	at := make(map[partition]int64, len(running))
	for _, s := range running {
		at[partition{s.Stream.Topic, s.Stream.Partition}] = atLatest
	}
	asking, cancel := r.slack.withTimeout(ctx, 10*lagEvery)
	defer cancel()
	answers, err := listOffsets(asking, r.client, at)
	if ctx.Err() != nil {
		return nil
	}
	if err != nil {
		r.answered(err)
		r.log.Debug("list offsets for lag", "error", err)
		return nil
	}
	unreadable := unanswered(answers)
	maps.Copy(unreadable, r.refusedTopics())
	r.tellSilent(unreadable)
	now := time.Now().UnixMilli()
	lags := make([]sdk.Lag, 0, len(running))
	for _, s := range running {
		a := answers[partition{s.Stream.Topic, s.Stream.Partition}]
		if a.err == nil && a.position >= 0 && !r.table.holdsLag(s.Run, a.position) {
			lags = append(lags, sdk.Lag{Stream: s.Stream, Run: s.Run, End: a.position, AtMS: now})
		}
	}
	return lags
}

// holdsLag reports whether a run that seems to have nothing to read may yet send a gap or a cursor.
// A host would take its end for having caught up, and stop before either.
func (t *table) holdsLag(id uint64, end int64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	x := t.runs[id]
	return x != nil && x.unproven && end <= x.durable
}

func (r *reader) releaseLag(x *run) {
	x.back.atLeader = false
	if r.table.prove(x) {
		wake(r.lagWanted)
	}
}

// prove leaves a run that has moved to endSend, since the host does not have its cursor before.
func (t *table) prove(x *run) (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if changed = x.unproven && x.next == x.durable; changed {
		x.unproven = false
	}
	return changed
}

// unanswered are the topics with a partition of which nobody says where it ends,
// and why: the broker that leads it may be the only one that is away.
func unanswered(answers map[partition]answer) map[string]string {
	first, why := make(map[string]int32), make(map[string]string)
	for p, a := range answers {
		if n, seen := first[p.topic]; a.err != nil && (!seen || p.num < n) {
			first[p.topic] = p.num
			why[p.topic] = fmt.Sprintf("the brokers of partition %d %s", p.num, failureOf(a.err))
		}
	}
	return why
}
