package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
)

// readResponse sorts a Fetch response by runs and notes where each goes on.
func (r *reader) readResponse(ctx context.Context, broker int32, resp *kmsg.FetchResponse, runs []*run) chunk {
	var c chunk
	c.throttled = time.Now().Add(time.Duration(resp.ThrottleMillis) * time.Millisecond)
	byTopic, total := indexResponse(resp)
	if len(byTopic) == 0 && resp.ThrottleMillis > 0 {
		r.overQuota(runs)
		return c
	}
	crowded := false
	in := &inspection{reader: r, over: link{broker, r.links.to(broker).serial.Load()}, version: resp.Version, runs: runs}
	defer in.warnOfGivenUp()
	for _, x := range runs {
		p := byTopic[partition{string(x.topicID[:]), x.stream.Partition}]
		if p == nil {
			p = byTopic[partition{x.stream.Topic, x.stream.Partition}]
		}
		if p == nil {
			// A broker leaves out what it had no room for.
			if total == 0 && resp.ThrottleMillis == 0 {
				r.fetchAgain(x, errors.New("the broker's answer leaves it out"))
			} else {
				x.back.hadNoRoom()
			}
			continue
		}
		if got, ok := r.readPartition(ctx, x, p, in, total, crowded); ok {
			c.parts = append(c.parts, got)
		}
		crowded = crowded || len(p.RecordBatches) > 0
		c.more = c.more || p.LastStableOffset > x.next
	}
	c.bytes = int64(total)
	r.table.served(c.parts)
	return c
}

// indexResponse returns the partitions by responseKey, and the bytes of all their batches.
func indexResponse(resp *kmsg.FetchResponse) (byTopic map[partition]*kmsg.FetchResponseTopicPartition, total int) {
	byTopic = make(map[partition]*kmsg.FetchResponseTopicPartition)
	for i := range resp.Topics {
		t := &resp.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			byTopic[responseKey(t, p.Partition)] = p
			total += len(p.RecordBatches)
		}
	}
	return byTopic, total
}

// responseKey names a partition as the response does: by topic id, or by
// name before version 13.
func responseKey(t *kmsg.FetchResponseTopic, p int32) partition {
	if t.TopicID != ([16]byte{}) {
		return partition{string(t.TopicID[:]), p}
	}
	return partition{t.Topic, p}
}

// readPartition takes what a response says of one run; false: nothing that
// the sender has to know.
func (r *reader) readPartition(ctx context.Context, x *run, p *kmsg.FetchResponseTopicPartition, in *inspection, total int, crowded bool) (part, bool) {
	if x.back.asked {
		return r.readBack(x, p, crowded)
	}
	err := kerr.ErrorForCode(p.ErrorCode)
	outside := errors.Is(err, kerr.OffsetOutOfRange)
	cut := epochEnd{p.DivergingEpoch.Epoch, p.DivergingEpoch.EndOffset}
	if outside {
		err = nil
	} else {
		x.refusedSince = time.Time{}
	}
	if err == nil && in.version < firstFetchWithCuts {
		cut, err = r.askForCut(ctx, x)
	}
	switch {
	case errors.Is(err, kerr.CorruptMessage):
		return r.fetchDamaged(x, x.next+1, err)
	case err != nil:
		r.fetchAgain(x, err)
	case x.fromFollower() && (outside || cut.end >= 0):
		r.backToLeader(x)
	case cut.end >= 0 && x.mayBeRecreated():
		return r.anotherLog(x)
	case cut.end >= 0:
		return r.diverged(ctx, x, cut)
	case outside:
		return r.outOfRange(ctx, x)
	case len(p.RecordBatches) == 0 && p.PreferredReadReplica >= 0 && r.set.Rack != "":
		r.redirected(x, p)
	default:
		if instead, objects := in.objects(ctx, x, p.LogStartOffset); objects {
			return instead, instead.gap != nil
		}
		return r.readContinuation(ctx, x, p, total, crowded)
	}
	return part{}, false
}

// readContinuation takes an answer from a log that continues what was read.
func (r *reader) readContinuation(ctx context.Context, x *run, p *kmsg.FetchResponseTopicPartition, total int, crowded bool) (part, bool) {
	if len(p.RecordBatches) > 0 {
		return r.readBatches(x, p, len(p.RecordBatches) == total)
	}
	if total == 0 || p.LastStableOffset <= x.next { // else it only had no room
		r.waits.end(x.subject(waitFetch))
	}
	x.passedOver = total > 0 && !crowded && p.LastStableOffset > x.next
	return r.readEmpty(ctx, x, p, total == 0)
}

// readBatches passes on the batches that can be trusted. The others are
// fetched again. alone: no other partition had any.
func (r *reader) readBatches(x *run, p *kmsg.FetchResponseTopicPartition, alone bool) (part, bool) {
	epochs := x.epochs
	scan := recordbatch.Scan{Next: x.next, Epoch: max(x.askedEpoch, epochs.last()), Doubt: x.doubt}
	whole, err := scan.Trusted(p.RecordBatches, func(epoch int32, first int64) { epochs = epochs.with(epoch, first) })
	doubted := scan.Doubt != x.doubt
	x.doubt = scan.Doubt
	switch {
	case scan.Next > x.next:
		if err != nil && !errors.Is(err, recordbatch.ErrPartial) && !errors.Is(err, recordbatch.ErrOldFormat) {
			r.warn("damaged batch, fetching it again", "", "partition", x.partition().String(), "error", err)
		}
		r.advance(x, scan.Next, epochs)
		r.noteTransaction(x, p)
		return part{run: x, next: x.next, batches: p.RecordBatches[:whole], aborted: p.AbortedTransactions}, true
	case doubted:
	case errors.Is(err, recordbatch.ErrPartial) && !alone:
		// Other partitions took the room. This one now comes before them.
	case errors.Is(err, recordbatch.ErrOldFormat):
		return r.fetchDamaged(x, recordbatch.Behind(p.RecordBatches[whole:], x.next), err)
	case err != nil:
		return r.fetchDamaged(x, recordbatch.Behind(p.RecordBatches[whole:], x.next), fmt.Errorf("%w: %w", errDamaged, err))
	default:
		r.fetchAgain(x, errors.New("the broker answers with earlier records only"))
	}
	return part{}, false
}

// replaceEpochs is advance without records, whose epochs the sender has to be told.
func (r *reader) replaceEpochs(x *run, next int64, epochs history) part {
	r.advance(x, next, epochs)
	return part{run: x, next: next, past: &past{epochs: epochs}}
}

// advance moves a run on, which ends whatever it has waited for.
func (r *reader) advance(x *run, next int64, epochs history) {
	x.back = lookBack{}
	r.table.progress(x, next, epochs)
	r.waits.end(x.subject(waitFetch), x.subject(waitTail), x.subject(waitTransaction))
}
