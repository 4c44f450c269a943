package source

import (
	"context"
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

func (r *reader) lacksPartitions() bool {
	return len(r.table.others(nil)) == 0 && len(r.cluster.current()) > 0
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
