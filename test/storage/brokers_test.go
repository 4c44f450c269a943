//go:build services

package storage

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/services/kafka"
)

func twoBrokers(t *testing.T, oldProtocol string) *kafka.Cluster {
	return startBrokers(t, kafka.Config{Brokers: 2, OldProtocol: oldProtocol})
}

func startBrokers(t *testing.T, cfg kafka.Config) *kafka.Cluster {
	c, err := kafka.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// moveTo raises the leader epoch, by a move to the other of two brokers. It waits
// until the old leader would no longer take a record.
func (p *topic) moveTo(broker int32) {
	var move kadm.AlterPartitionAssignmentsReq
	move.Assign(p.name, 0, []int32{broker})
	if _, err := p.admin.AlterPartitionAssignments(p.t.Context(), move); err != nil {
		p.t.Fatal(err)
	}
	p.untilLeader(broker)
	poll(p.t, "the end of the old replica", func() bool {
		dirs, err := p.admin.DescribeBrokerLogDirs(p.t.Context(), 3-broker, nil)
		_, there := dirs.LookupPartition(p.name, 0)
		return err == nil && !there
	})
}

func (p *topic) createAnew() {
	if _, err := p.admin.DeleteTopic(p.t.Context(), p.name); err != nil {
		p.t.Fatal(err)
	}
	poll(p.t, "the new topic", func() bool {
		return kafka.CreateTopic(p.t.Context(), p.client, 1, 1, nil, p.name) == nil
	})
	p.connect(p.brokers)
}

func (p *topic) expire(below int64) {
	var offsets kadm.Offsets
	offsets.AddOffset(p.name, 0, below, -1)
	deleted, err := p.admin.DeleteRecords(p.t.Context(), offsets)
	if err != nil || deleted.Error() != nil {
		p.t.Fatal(err, deleted.Error())
	}
}

func (p *topic) compact() {
	var configs []kadm.AlterConfig
	for name, value := range map[string]string{"cleanup.policy": "compact", "segment.ms": "100", "min.cleanable.dirty.ratio": "0.001"} {
		configs = append(configs, kadm.AlterConfig{Name: name, Value: &value})
	}
	poll(p.t, "the topic's settings", func() bool {
		altered, err := p.admin.AlterTopicConfigs(p.t.Context(), configs, p.name)
		return err == nil && altered[0].Err == nil
	})
}

// put writes a record with a key, and returns the log's end.
func (p *topic) put(key string) int64 {
	r, err := p.client.ProduceSync(p.t.Context(), &kgo.Record{Topic: p.name, Key: []byte(key), Value: []byte(key)}).First()
	if err != nil {
		p.t.Fatal(err)
	}
	return r.Offset + 1
}

// firstFrom returns the position of the first record from a position on.
func (p *topic) firstFrom(position int64) int64 {
	c, err := kgo.NewClient(kgo.SeedBrokers(p.brokers...), kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{p.name: {0: kgo.NewOffset().At(position)}}))
	if err != nil {
		p.t.Fatal(err)
	}
	defer c.Close()
	for _, r := range c.PollRecords(p.t.Context(), 1).Records() {
		return r.Offset
	}
	return position
}
