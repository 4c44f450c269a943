package source

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/sdk"
)

// chunk is what one Fetch response brought, on its way to the sender.
type chunk struct {
	parts []part
	bytes int64
	outlook
}

// part is one run's piece of a chunk. next is the position behind it.
type part struct {
	run     *run
	next    int64
	batches []byte
	aborted []kmsg.FetchResponseTopicPartitionAbortedTransaction
	gap     *sdk.Gap
	halt    error
	// past, if set, takes the place of the stored cursor.
	past *past
}

// fetchFrom fetches from one broker what it leads, as long as ctx lives. One
// fetch is under way while the last one is being sent.
func (r *reader) fetchFrom(ctx context.Context, broker int32) {
	next := outlook{large: int64(r.set.FetchMaxBytes)} // the first response may be anything
	var apartAt time.Time
	for ctx.Err() == nil {
		runs := r.nextRuns(ctx, broker)
		if runs == nil {
			return
		}
		paced := time.Now().Add(r.set.pace(len(runs)))
		next = r.fetchOnce(ctx, broker, runs, next.large, r.set.FetchMaxWait)
		if left := passedOver(runs); len(left) > 0 && time.Now().After(apartAt) {
			apartAt = r.fetchApart(ctx, broker, left, next.large)
		}
		r.expireRoutes(runs)
		r.table.release(runs)
		r.rest(ctx, broker, next, paced)
	}
}

// fetchOnce fetches and hands over. A broker sends its first batch whole, whatever was
// asked for. Requests that expect such a large response take turns, and are answered
// at once so that a quiet broker cannot keep its turn.
func (r *reader) fetchOnce(ctx context.Context, broker int32, runs []*run, large int64, wait time.Duration) outlook {
	if slices.ContainsFunc(runs, (*run).awaitsLeader) {
		wait = 0
	}
	if large > 0 {
		if r.large.Acquire(ctx, large) != nil {
			return outlook{}
		}
		defer r.large.Release(large)
		wait = 0
	}
	credit, err := r.events.WaitCredit(ctx)
	if err != nil || ctx.Err() != nil {
		return outlook{}
	}
	asked := r.requestBytes(credit)
	c, err := r.fetch(ctx, broker, runs, asked, wait)
	if err != nil {
		r.fetchFailed(ctx, broker, runs, err)
	} else if len(c.parts) > 0 {
		r.handOver(ctx, c)
	}
	if c.bytes > asked {
		c.large = min(c.bytes, r.set.prefetch()/2) // one slow broker must not have all turns
	}
	return c.outlook
}

// nextRuns waits for runs that the broker leads; nil: ctx has ended.
func (r *reader) nextRuns(ctx context.Context, broker int32) []*run {
	for {
		changed := r.table.watch()
		runs, wait := r.table.take(func(x *run) bool { return r.servedBy(x, broker) })
		if len(runs) > 0 {
			return runs
		}
		var retry <-chan time.Time
		if wait > 0 {
			retry = time.After(wait)
		}
		select {
		case <-changed:
		case <-retry:
		case <-ctx.Done():
			return nil
		}
	}
}

// handOver gives the chunk to the sender, which takes them in the order of their arrival.
func (r *reader) handOver(ctx context.Context, c chunk) {
	r.queued.Add(1)
	defer r.queued.Add(-1)
	select {
	case r.chunks <- c:
	case <-ctx.Done():
	}
}

// fetch makes one request.
func (r *reader) fetch(ctx context.Context, broker int32, runs []*run, bytes int64, wait time.Duration) (chunk, error) {
	req := r.fetchRequest(runs, bytes)
	req.MaxWaitMillis = int32(wait.Milliseconds())
	resp, err := r.sendFetch(ctx, broker, req)
	if err != nil {
		return chunk{}, err
	}
	faultpoint.Hit("poll")
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return chunk{}, err
	}
	return r.readResponse(ctx, broker, resp, runs), nil
}

func (r *reader) fetchRequest(runs []*run, bytes int64) *kmsg.FetchRequest {
	req := kmsg.NewPtrFetchRequest()
	req.Rack = r.rackFor(runs)
	req.MinBytes = 1
	req.MaxBytes = int32(bytes)
	req.IsolationLevel = 1 // read_committed
	for i, x := range runs {
		// A topic is named again rather than the order changed, as Java's client does.
		if i == 0 || x.stream.Topic != runs[i-1].stream.Topic {
			t := kmsg.NewFetchRequestTopic()
			t.Topic, t.TopicID = x.stream.Topic, x.topicID
			req.Topics = append(req.Topics, t)
		}
		p := kmsg.NewFetchRequestTopicPartition()
		p.Partition = x.stream.Partition
		if l, ok := r.cluster.leader(x); ok {
			p.CurrentLeaderEpoch = l.epoch
		}
		x.askedEpoch, x.passedOver = p.CurrentLeaderEpoch, false
		p.FetchOffset = x.fetchOffset()
		p.LastFetchedEpoch = x.epochs.last()
		p.PartitionMaxBytes = int32(min(bytes, int64(r.set.PartitionMaxBytes)))
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, p)
	}
	return req
}

const fetchBackoff = 200 * time.Millisecond

// fetchFailed handles an error of a whole request.
func (r *reader) fetchFailed(ctx context.Context, broker int32, runs []*run, err error) {
	if ctx.Err() != nil {
		return
	}
	for _, x := range runs {
		r.fetchAgain(x, fmt.Errorf("broker %d: %w", broker, err))
	}
}

// fetchAgain keeps a run back for a moment and asks who leads it now.
func (r *reader) fetchAgain(x *run, err error) { r.haltOn(r.fetchLater(x, err)) }

// fetchLater is fetchAgain that leaves the halt to its caller.
func (r *reader) fetchLater(x *run, err error) (fatal error) {
	if x.topicID == [16]byte{} { // nothing else may tell that the topic is created anew
		x.inspected.over = link{}
	}
	if x.fromFollower() {
		r.warn("the replica in this rack fails, reading from the leader", "", "partition", x.partition().String(), "error", err)
		r.backToLeader(x)
		return nil
	}
	fatal = r.failed(attempt{x.subject(waitFetch), fmt.Sprintf("fetch %s at offset %d", x.partition(), x.next), r.isRead(x)}, err)
	r.table.retryLater(x, fetchBackoff)
	r.wantMetadata()
	return fatal
}

// isRead tells for how long a run's waits matter.
func (r *reader) isRead(x *run) func() bool {
	return func() bool { return !r.table.isOver(x) && r.cluster.has(x.partition()) }
}
