package source

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

const (
	// emptyAnswers in a row make it worth asking whether the log is empty there.
	emptyAnswers = 3
	tailBackoff  = time.Second
	// transactionGrace is how long a transaction may be open without a word.
	transactionGrace = 2 * time.Second
)

// readEmpty handles an answer without records. alone: no other partition had
// any, so it was not for lack of room.
func (r *reader) readEmpty(ctx context.Context, x *run, p *kmsg.FetchResponseTopicPartition, alone bool) (part, bool) {
	r.noteTransaction(x, p)
	r.planLookBack(x, p)
	switch {
	case p.LastStableOffset <= x.next:
		r.waits.end(x.subject(waitTail))
	case !alone:
	case x.fromFollower():
		r.backToLeader(x)
	case r.emptyTail(ctx, x, p.LastStableOffset):
		passed := r.passTail(x, p.LastStableOffset)
		r.noteTransaction(x, p)
		return passed, true
	}
	return part{}, false
}

func passedOver(runs []*run) (left []*run) {
	for _, x := range runs {
		if x.passedOver {
			left = append(left, x)
		}
	}
	return left
}

// fetchApart asks for runs without the broker's busy ones, since only an answer that is
// empty as a whole proves anything. It returns when that may be done again, which
// leaves the others nine tenths of the time.
func (r *reader) fetchApart(ctx context.Context, broker int32, runs []*run, large int64) time.Time {
	began := time.Now()
	r.fetchOnce(ctx, broker, runs, large, 0)
	return time.Now().Add(min(9*time.Since(began), forgetAfter/2))
}

// passTail forgets the epochs that were read if a later leader may have written what it
// passes. The broker would otherwise find that the last of them ends early, as after a cut.
func (r *reader) passTail(x *run, end int64) part {
	if last := x.epochs.last(); last >= 0 && last < x.askedEpoch {
		return r.forgetEpochs(x, end)
	}
	r.advance(x, end, x.epochs)
	return part{run: x, next: end}
}

// noteTransaction says so if all that is left lies behind an open transaction.
// It also follows each answer that moves the run, since the host may stop before the next.
func (r *reader) noteTransaction(x *run, p *kmsg.FetchResponseTopicPartition) {
	if p.LastStableOffset < 0 || p.LastStableOffset > x.next || p.HighWatermark <= x.next {
		r.waits.end(x.subject(waitTransaction))
		return
	}
	r.waits.note(x.subject(waitTransaction), wait{
		cause: p.LastStableOffset, grace: transactionGrace, matters: r.isRead(x),
		reason: fmt.Sprintf("an open transaction at offset %d of %s holds back %d offsets until its producer ends it or it times out",
			p.LastStableOffset, x.partition(), p.HighWatermark-x.next),
	})
}

// logOpenTransactions is for a stop, which may come before transactionGrace has passed.
func (r *reader) logOpenTransactions() {
	if open := r.waits.ofKind(waitTransaction); len(open) > 0 {
		r.log.Info("records are left for the next run", "reason", summarize(waitTransaction, open).Reason)
	}
}

// emptyTail reports whether compaction has removed everything between a run's
// position and end. Brokers also answer with nothing when they are short of
// memory or a remote store is slow, and passing those positions would lose
// records. So without proof the run stays; the next record moves it on.
func (r *reader) emptyTail(ctx context.Context, x *run, end int64) bool {
	_, times := r.waits.note(x.subject(waitTail), wait{
		cause: end, matters: r.isRead(x),
		reason: fmt.Sprintf("the broker returns nothing at offset %d of %s, which ends at %d: its tiered storage may be slow, or compaction has emptied the end of the log and the next record will show it",
			x.next, x.partition(), end),
	})
	if times < emptyAnswers {
		r.table.retryLater(x, fetchBackoff)
		return false
	}
	ctx, cancel := r.slack.withTimeout(ctx, metadataAttempt)
	defer cancel()
	if r.isLocal(ctx, x) && r.isCompacted(ctx, x.stream.Topic) && r.isPastNewest(ctx, x) {
		return true
	}
	r.table.retryLater(x, tailBackoff)
	return false
}

// isLocal reports whether the run's position is on the broker's own disk.
func (r *reader) isLocal(ctx context.Context, x *run) bool {
	first, ok := r.specialOffset(ctx, x, atEarliestLocal)
	return ok && first >= 0 && first <= x.next
}

// isPastNewest reports whether the record with the newest timestamp, if there
// is any, lies before the run's position.
func (r *reader) isPastNewest(ctx context.Context, x *run) bool {
	newest, ok := r.specialOffset(ctx, x, atMaxTimestamp)
	return ok && newest < x.next
}

// specialOffsetsFrom is the ListOffsets version that defines atEarliestLocal.
// Brokers before it, and Redpanda, take that for an ordinary time.
const specialOffsetsFrom = 8

func (r *reader) specialOffset(ctx context.Context, x *run, at int64) (position int64, ok bool) {
	answers, err := listOffsets(ctx, r.client, map[partition]int64{x.partition(): at})
	a := answers[x.partition()]
	return a.position, err == nil && a.err == nil && a.version >= specialOffsetsFrom
}

func (r *reader) isCompacted(ctx context.Context, topic string) bool {
	const policy = "cleanup.policy"
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: []string{policy}}}
	resp, err := req.RequestWith(ctx, r.client)
	return err == nil && len(resp.Resources) == 1 && slices.ContainsFunc(resp.Resources[0].Configs, func(c kmsg.DescribeConfigsResponseResourceConfig) bool {
		return c.Name == policy && strings.Contains(deref(c.Value), "compact")
	})
}
