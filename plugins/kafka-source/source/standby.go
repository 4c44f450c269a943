package source

import (
	"context"
	"slices"
	"time"
)

// minStandby spans a few heartbeats of the consumer protocol, whose pace the brokers set.
const minStandby = 15 * time.Second

// watchStandby notices that the group has no partition for this member. That takes a
// session: a first assignment is often empty, and the others may be dead.
func (r *reader) watchStandby(ctx context.Context) {
	for since := time.Now(); pause(ctx, membershipEvery); {
		if !r.joined.Load() || !r.lacksPartitions() {
			since = time.Now()
		}
		standby := time.Since(since) > max(r.set.SessionTimeout, minStandby)
		if standby {
			r.others.join()
			wake(r.othersWanted)
		}
		if r.standby.Swap(standby) != standby {
			r.tellTopicsAgain()
		}
	}
}

// lacksPartitions does not count those of deleted topics, which the group may leave assigned.
func (r *reader) lacksPartitions() bool {
	for topic, nums := range r.table.others(nil) {
		if slices.ContainsFunc(nums, func(n int32) bool { return r.cluster.has(partition{topic, n}) }) {
			return false
		}
	}
	return len(r.cluster.current()) > 0
}

// readElsewhere reports whether this member stands by, and others have committed all that a topic had.
func (r *reader) readElsewhere(topic string, info topicInfo) bool {
	r.others.mu.Lock()
	defer r.others.mu.Unlock()
	for n := range info.leaders {
		if !r.others.done[incarnated{partition{topic, n}, info.id}] {
			return false
		}
	}
	return r.standby.Load()
}
