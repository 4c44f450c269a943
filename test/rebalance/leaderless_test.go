//go:build services

package rebalance

import (
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/kafka"
)

// At a group's first start, a broker is down that has the only copy of some partitions.
func TestLeaderlessPartitionsHoldUpNoOthers(t *testing.T) {
	t.Parallel()
	bin := rig.Build(t, "cmd/twg", "plugins/kafka-source", "plugins/postgres")
	brokers, err := kafka.Start(t.Context(), kafka.Config{Brokers: 2, Settings: map[string]string{"offsets.topic.replication.factor": "1"}})
	if err != nil {
		t.Fatal(err)
	}
	defer brokers.Close()
	g := newGroup(t, bin, brokers.Addrs())
	reachable := g.endsAt(1)
	if len(reachable) == 0 || len(reachable) == partitions {
		t.Fatalf("the first broker leads %d of %d partitions", len(reachable), partitions)
	}
	g.must(brokers.Node(1).Stop(t.Context()))
	g.adm, err = kadm.NewOptClient(kgo.SeedBrokers(g.broker)) // without connections to the other
	g.must(err)
	defer g.adm.Close()

	m := g.join(`metadata_max_age = "1h"`, "--until-caught-up")
	m.untilStreams(partitions) // so the group has a coordinator
	m.Eventually("the commits of the partitions with a leader", func() bool { return committed(t, g.adm, g.topic, reachable) })
	m.Eventually("a word on the others", func() bool { return strings.Contains(m.Said(), "LEADER_NOT_AVAILABLE") })
	g.wantRows(len(reachable) * each)

	g.must(brokers.Node(1).Start(t.Context()))
	m.Wait()
	g.wantRows(partitions * each)
}

// endsAt returns the ends of the filled partitions that a broker leads.
func (g *group) endsAt(broker int32) map[int32]int64 {
	topics, err := g.adm.ListTopics(g.t.Context(), g.topic)
	g.must(err)
	ends := map[int32]int64{}
	for _, p := range topics[g.topic].Partitions {
		if p.Leader == broker {
			ends[p.Partition] = each
		}
	}
	return ends
}
