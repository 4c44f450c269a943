package kafka

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CreateTopic creates a topic and waits as AwaitTopic does.
func CreateTopic(ctx context.Context, client *kgo.Client, partitions int32, replicas int16, config map[string]*string, name string) error {
	created, err := kadm.NewClient(client).CreateTopic(ctx, partitions, replicas, config, name)
	if err != nil {
		return fmt.Errorf("create topic %s: %w", name, err)
	}
	return AwaitTopic(ctx, client, name, created.ID)
}

// AwaitTopic waits until every broker knows the leaders of a new topic. The controller
// confirms a topic first, and a busy broker may deny it for longer than a client retries.
func AwaitTopic(ctx context.Context, client *kgo.Client, name string, id [16]byte) error {
	ctx, cancel := context.WithTimeout(ctx, startWithin)
	defer cancel()
	for tick := time.Tick(20 * time.Millisecond); ; <-tick {
		err := knownToAll(ctx, client, name, id)
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			return fmt.Errorf("wait for topic %s: %w", name, err)
		}
	}
}

func knownToAll(ctx context.Context, client *kgo.Client, name string, id [16]byte) error {
	resp, err := describe(ctx, client, name, id)
	for i := 0; err == nil && i < len(resp.Brokers); i++ {
		_, err = describe(ctx, client.Broker(int(resp.Brokers[i].NodeID)), name, id)
	}
	return err
}

// describe fails unless the broker has that very topic, with a leader for each partition.
func describe(ctx context.Context, broker kmsg.Requestor, name string, id [16]byte) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: &name}}
	resp, err := req.RequestWith(ctx, broker)
	switch {
	case err != nil:
		return nil, err
	case len(resp.Topics) != 1 || resp.Topics[0].TopicID != id && resp.Topics[0].TopicID != [16]byte{}: // old brokers name no id
		return nil, kerr.UnknownTopicOrPartition
	case slices.ContainsFunc(resp.Topics[0].Partitions, func(p kmsg.MetadataResponseTopicPartition) bool { return p.Leader < 0 }):
		return nil, kerr.LeaderNotAvailable
	}
	return resp, kerr.ErrorForCode(resp.Topics[0].ErrorCode)
}
