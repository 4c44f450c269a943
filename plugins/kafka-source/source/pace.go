package source

import (
	"context"
	"fmt"
	"time"
)

// A broker answers as soon as it has one record. Asking again at once would cost a
// request, a frame, a transaction and a commit for each. Broker and plugin also go
// through all partitions of a request, however few have records.
const (
	minPace       = 10 * time.Millisecond
	partitionPace = 25 * time.Microsecond
)

// pace is the least time between two requests to a broker that has no backlog.
func (s *Settings) pace(partitions int) time.Duration {
	return min(max(minPace, time.Duration(partitions)*partitionPace), s.FetchMaxWait)
}

// outlook is what a response says about the next request to its broker.
type outlook struct {
	// large is the size of a response that exceeded what was asked for, or 0.
	large int64
	// throttled is when the broker's quota allows the next request, if it has said so.
	throttled time.Time
	// more says that the broker has records which it has not sent.
	more bool
}

// rest waits until a broker is to be asked again. A backlog need not wait for paced.
func (r *reader) rest(ctx context.Context, broker int32, next outlook, paced time.Time) {
	r.awaitQuota(ctx, broker, next.throttled)
	if !next.more {
		pause(ctx, time.Until(paced))
	}
}

// awaitQuota sits out a throttle. The client would do that too, but in front of all other
// requests to the broker, such as heartbeats and commits.
func (r *reader) awaitQuota(ctx context.Context, broker int32, until time.Time) {
	if !until.After(time.Now()) {
		return
	}
	s := subject{waitQuota, partition{num: broker}}
	defer r.waits.end(s)
	r.waits.note(s, wait{until: until, reason: fmt.Sprintf("broker %d throttles this client; raise its quota (consumer_byte_rate or request_percentage)", broker)})
	pause(ctx, time.Until(until))
}
