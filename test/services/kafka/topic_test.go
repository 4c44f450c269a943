package kafka

import (
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestCreateTopicWaitsForTheLastBroker(t *testing.T) {
	for name, stale := range map[string]kmsg.MetadataResponseTopic{
		"unknown":     {ErrorCode: kerr.UnknownTopicOrPartition.Code},
		"predecessor": {TopicID: [16]byte{1}},
	} {
		t.Run(name, func(t *testing.T) {
			c := kfake.MustCluster(kfake.NumBrokers(2))
			defer c.Close()
			left := lagBehind(c, 1, stale)
			client, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()[0]))
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			if err := CreateTopic(t.Context(), client, 1, 1, nil, "t"); err != nil || left.Load() >= 0 {
				t.Errorf("returned %v with %d stale answers to come", err, left.Load())
			}
		})
	}
}

// lagBehind has a broker give a stale answer ten times. left falls below zero with its first true one.
func lagBehind(c *kfake.Cluster, broker int32, stale kmsg.MetadataResponseTopic) (left *atomic.Int32) {
	left = new(atomic.Int32)
	left.Store(10)
	brokers := listed(c)
	c.ControlKey(kmsg.Metadata.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		asked := req.(*kmsg.MetadataRequest).Topics
		if c.CurrentNode() != broker || len(asked) == 0 || left.Add(-1) < 0 {
			return nil, nil, false
		}
		resp := req.ResponseKind().(*kmsg.MetadataResponse)
		stale.Topic = asked[0].Topic
		resp.Brokers, resp.Topics = brokers, []kmsg.MetadataResponseTopic{stale}
		return resp, nil, true
	})
	return left
}

func listed(c *kfake.Cluster) (brokers []kmsg.MetadataResponseBroker) {
	for id, addr := range c.ListenAddrs() {
		at := netip.MustParseAddrPort(addr)
		brokers = append(brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: at.Addr().String(), Port: int32(at.Port())})
	}
	return brokers
}
