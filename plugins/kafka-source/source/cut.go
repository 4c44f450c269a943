package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// epochEnd is where a leader's log leaves an epoch: the largest that it has up
// to the one that was asked for.
type epochEnd struct {
	epoch int32
	end   int64
}

// diverged takes a broker's word that its log is not the one that x was read
// from, and finds out from where on. first is its answer to x's last epoch.
func (r *reader) diverged(ctx context.Context, x *run, first epochEnd) (part, bool) {
	at, err := cutAt(x.epochs, x.next, first, func(epoch int32) (epochEnd, error) { return r.endOfEpoch(ctx, x, epoch) })
	if err == nil && at < x.next && first.end >= x.next {
		var compacted bool
		if compacted, err = r.compactedFrom(ctx, x, at); compacted {
			return r.forgetEpochs(x, x.next), true
		}
	}
	if err != nil || at >= x.next {
		r.warn("the broker's log differs from what was read, finding out from where on", x.stream.String(), "stream", x.stream.String(), "position", x.next, "error", err)
		r.table.retryLater(x, fetchBackoff)
		r.wantMetadata()
		return part{}, false
	}
	return r.cutOrForked(ctx, x, at)
}

var noCut = epochEnd{-1, -1}

// askForCut finds out what newer brokers say with each fetch: whether the log
// still continues what was read. It asks once for each new leader.
func (r *reader) askForCut(ctx context.Context, x *run) (epochEnd, error) {
	last := x.epochs.last()
	if last < 0 || x.askedEpoch <= max(last, x.checkedEpoch) {
		return noCut, nil
	}
	at, err := r.endOfEpoch(ctx, x, last)
	if err != nil && !r.cannotTellCuts(ctx, err) {
		return noCut, err
	}
	if err == nil && at.end >= 0 && (at.end < x.next || at.epoch >= 0 && at.epoch < last) {
		return at, nil
	}
	x.checkedEpoch = x.askedEpoch // also if the broker cannot say
	return noCut, nil
}

// cannotTellCuts reports whether endOfEpoch has failed because the broker does
// not offer the request to consumers.
func (r *reader) cannotTellCuts(ctx context.Context, err error) bool {
	if errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.UnsupportedVersion) {
		return true
	}
	ctx, cancel := r.slack.withTimeout(ctx, metadataAttempt)
	defer cancel()
	resp, err := kmsg.NewPtrApiVersionsRequest().RequestWith(ctx, r.client)
	return err == nil && resp.ErrorCode == 0 && !slices.ContainsFunc(resp.ApiKeys, func(k kmsg.ApiVersionsResponseApiKey) bool {
		return k.ApiKey == kmsg.OffsetForLeaderEpoch.Int16()
	})
}

// cutAt is the first position whose record is another one than was read. Two
// logs agree in an epoch as far as both have it: only its leader wrote it. So
// the newest epoch of those that were read is looked for that the log has.
func cutAt(h history, next int64, answer epochEnd, ask func(epoch int32) (epochEnd, error)) (int64, error) {
	for i := len(h) - 1; i >= 0; i-- {
		if answer.epoch > h[i].epoch { // one that was not read
			var err error
			if answer, err = ask(h[i].epoch); err != nil {
				return 0, err
			}
		}
		if answer.epoch == h[i].epoch {
			return min(answer.end, next), nil
		}
		next = h[i].from
	}
	return min(answer.end, next), nil // what is before is not known
}

// endOfEpoch asks the leader of x where its log leaves an epoch.
func (r *reader) endOfEpoch(ctx context.Context, x *run, epoch int32) (epochEnd, error) {
	l, ok := r.cluster.leader(x)
	if !ok {
		return epochEnd{}, fmt.Errorf("end of leader epoch %d: no leader is known", epoch)
	}
	req := kmsg.NewPtrOffsetForLeaderEpochRequest()
	req.ReplicaID = -1
	t := kmsg.NewOffsetForLeaderEpochRequestTopic()
	t.Topic = x.stream.Topic
	p := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch, p.LeaderEpoch = x.stream.Partition, l.epoch, epoch
	t.Partitions = append(t.Partitions, p)
	req.Topics = append(req.Topics, t)
	resp, err := r.client.Broker(int(l.broker)).Request(ctx, req)
	if err != nil {
		return epochEnd{}, fmt.Errorf("end of leader epoch %d: %w", epoch, err)
	}
	ts := resp.(*kmsg.OffsetForLeaderEpochResponse).Topics
	if len(ts) == 0 || len(ts[0].Partitions) == 0 {
		return epochEnd{}, fmt.Errorf("end of leader epoch %d: the broker did not answer", epoch)
	}
	end := ts[0].Partitions[0] // the only one that was asked for
	if err := kerr.ErrorForCode(end.ErrorCode); err != nil {
		return epochEnd{}, fmt.Errorf("end of leader epoch %d: %w", epoch, err)
	}
	return epochEnd{end.LeaderEpoch, end.EndOffset}, nil
}
