package main

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/twg-io/twg/test/services/kafka"
)

const peerTopic = "plain"

// arena is what twg and its peers share. The broker is real, since the fake one
// comes with twg's own client library and might favour it.
type arena struct {
	records  int64
	dir      string
	cluster  *kafka.Cluster
	client   *kgo.Client
	database *database
	runs     int
}

func (a *arena) open(ctx context.Context) error {
	fmt.Fprintf(os.Stderr, "bench: starting Kafka and PostgreSQL, filling a topic of %d records\n", a.records)
	opened := make(chan error)
	go func() { opened <- a.openDatabase(ctx) }()
	return errors.Join(os.RemoveAll(a.dir), a.openBroker(ctx), <-opened)
}

func (a *arena) openDatabase(ctx context.Context) (err error) {
	a.database, err = startDatabase(ctx, "track_commit_timestamp")
	return err
}

func (a *arena) openBroker(ctx context.Context) (err error) {
	if a.cluster, err = kafka.Start(ctx, kafka.Config{Settings: map[string]string{"log.retention.ms": "-1"}}); err != nil {
		return err
	}
	if a.client, err = kgo.NewClient(kgo.SeedBrokers(a.cluster.Addrs()...)); err != nil {
		return err
	}
	if err := kafka.CreateTopic(ctx, a.client, partitions, 1, nil, peerTopic); err != nil {
		return err
	}
	return fill(ctx, a.cluster.Addrs()[0], peerTopic, "none", a.records)
}

func (a *arena) close() {
	if a.client != nil {
		a.client.Close()
	}
	if a.cluster != nil {
		_ = a.cluster.Close()
	}
	if a.database != nil {
		a.database.close()
	}
}

// committed is how many records the group has committed.
func (a *arena) committed(ctx context.Context, group string) (n int64, err error) {
	offsets, err := kadm.NewClient(a.client).FetchOffsets(ctx, group)
	if kerr.IsRetriable(err) || errors.Is(err, kerr.GroupIDNotFound) { // the group or its coordinator is not there yet
		return 0, nil
	}
	offsets.Each(func(o kadm.OffsetResponse) { n += max(o.At, 0) })
	return n, err
}

// evict removes a group's dead members, to save waiting for their sessions to expire.
func (a *arena) evict(ctx context.Context, group string) error {
	groups, err := kadm.NewClient(a.client).DescribeGroups(ctx, group)
	if err != nil {
		return fmt.Errorf("describe group %s: %w", group, err)
	}
	leave := kmsg.NewPtrLeaveGroupRequest()
	leave.Group = group
	for _, m := range groups[group].Members {
		leave.Members = append(leave.Members, kmsg.LeaveGroupRequestMember{MemberID: m.MemberID, InstanceID: m.InstanceID})
	}
	_, err = leave.RequestWith(ctx, a.client)
	return err
}
