package main

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

// feed is a topic that one run creates, fills and deletes.
type feed struct {
	client     *kgo.Client
	topic      string
	partitions int64
	records    []kgo.Record
	sent       int64
	failure    kgo.FirstErrPromise
}

// newFeed creates a topic whose last partitions stay idle.
func (h *harness) newFeed(ctx context.Context, partitions, idle int64, records []kgo.Record) (*feed, error) {
	client, err := kgo.NewClient(kgo.SeedBrokers(h.address), kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.ProducerBatchMaxBytes(256<<10), kgo.ProducerLinger(0))
	if err != nil {
		return nil, err
	}
	f := &feed{client: client, topic: fmt.Sprintf("feed-%d", h.runs), partitions: partitions, records: records}
	if _, err := kadm.NewClient(client).CreateTopic(ctx, int32(partitions+idle), 1, nil, f.topic); err != nil {
		client.Close()
		return nil, fmt.Errorf("create topic %s: %w", f.topic, err)
	}
	return f, nil
}

// sendUpTo produces over all partitions in turn, until the topic has n records.
func (f *feed) sendUpTo(ctx context.Context, n int64) {
	for ; f.sent < n; f.sent++ {
		r := f.records[f.sent%int64(len(f.records))]
		r.Topic, r.Partition, r.Timestamp = f.topic, int32(f.sent%f.partitions), time.Now()
		f.client.Produce(ctx, &r, f.failure.Promise())
	}
}

func (f *feed) flush(ctx context.Context) error { return cmp.Or(f.client.Flush(ctx), f.failure.Err()) }

func (f *feed) close(ctx context.Context) {
	_, _ = kadm.NewClient(f.client).DeleteTopic(ctx, f.topic) // only frees the broker's memory
	f.client.Close()
}

// verify checks that the table has each record once.
func (f *feed) verify(ctx context.Context, d *database) error {
	return d.holdsEachOnce(ctx, "partition, position", f.sent)
}
