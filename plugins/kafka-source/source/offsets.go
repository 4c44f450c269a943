package source

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/sdk"
)

// The symbolic timestamps of a ListOffsets request.
const (
	atLatest        = -1 // with read_committed: the last stable offset
	atEarliest      = -2
	atMaxTimestamp  = -3 // the record with the newest timestamp
	atEarliestLocal = -4 // what the broker has on its own disk
)

// answer is a position, or why there is none.
type answer struct {
	position int64
	err      error
	version  int16 // of the response
	// timestampMS and epoch are those of the record that a time has led to.
	timestampMS int64
	epoch       int32
}

// listOffsets asks the leaders where the partitions are at a timestamp. Every
// partition is in the answer.
func listOffsets(ctx context.Context, client *kgo.Client, at map[partition]int64) (map[partition]answer, error) {
	req := kmsg.NewPtrListOffsetsRequest()
	req.IsolationLevel = 1 // read_committed
	topics := make(map[string]int)
	for p, timestamp := range at {
		i, ok := topics[p.topic]
		if !ok {
			i = len(req.Topics)
			topics[p.topic] = i
			t := kmsg.NewListOffsetsRequestTopic()
			t.Topic = p.topic
			req.Topics = append(req.Topics, t)
		}
		rp := kmsg.NewListOffsetsRequestTopicPartition()
		rp.Partition, rp.Timestamp = p.num, timestamp
		req.Topics[i].Partitions = append(req.Topics[i].Partitions, rp)
	}
	return collectOffsets(client.RequestSharded(ctx, req), at)
}

func collectOffsets(shards []kgo.ResponseShard, at map[partition]int64) (map[partition]answer, error) {
	answers := make(map[partition]answer, len(at))
	var firstErr error
	for _, s := range shards {
		if s.Err != nil {
			firstErr = s.Err
			continue
		}
		for _, t := range s.Resp.(*kmsg.ListOffsetsResponse).Topics {
			for _, p := range t.Partitions {
				answers[partition{t.Topic, p.Partition}] = answer{p.Offset, kerr.ErrorForCode(p.ErrorCode), s.Resp.GetVersion(), p.Timestamp, p.LeaderEpoch}
			}
		}
	}
	if len(answers) == 0 && firstErr != nil {
		return nil, firstErr
	}
	for p := range at {
		if _, ok := answers[p]; !ok {
			err := firstErr
			if err == nil {
				err = fmt.Errorf("the broker did not answer for %s/%d", p.topic, p.num)
			}
			answers[p] = answer{position: sdk.NoPosition, err: err}
		}
	}
	return answers, nil
}
