//go:build services

package rebalance

import (
	"slices"
	"sync"
	"syscall"
	"testing"

	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/kafka"
)

func TestMembers(t *testing.T) {
	bin := rig.Build(t, "cmd/twg", "plugins/kafka-source", "plugins/postgres")
	broker, err := kafka.Start(t.Context(), kafka.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer broker.Close()
	var cases sync.WaitGroup // they mostly wait, so -parallel need not limit them
	defer cases.Wait()
	for name, run := range map[string]func(*group){
		"outage":           rebalancesDuringAnOutage,
		"deleted":          topicIsDeleted,
		"recreated":        latestSkipsNothingOfANewTopic,
		"standby":          func(g *group) { standbyCatchesUp(g, "") },
		"standby-consumer": func(g *group) { standbyCatchesUp(g, `group_protocol = "consumer"`) },
	} {
		cases.Go(func() { t.Run(name, func(t *testing.T) { run(newGroup(t, bin, broker.Addrs())) }) })
	}
}

// A host that kept what it could not start would fence the owners once the sink is back.
func rebalancesDuringAnOutage(g *group) {
	m := g.join(`balancers = ["range"]`)
	m.untilStreams(partitions)
	m.Eventually("the commits", g.caughtUp)
	g.must(g.pg.Stop(g.t.Context()))
	leaves := []func(){g.joinIdle()}
	m.untilStreams(partitions / 2)
	leaves = append(leaves, g.joinIdle(), g.joinIdle())
	m.untilStreams(partitions / 4)

	for _, leave := range leaves {
		leave()
	}
	g.must(g.pg.Start(g.t.Context()))
	g.produce()
	m.Eventually("the commits", g.caughtUp)
	g.wantRows(partitions*each + 1)
}

func topicIsDeleted(g *group) {
	m := g.join("")
	m.untilStreams(partitions)
	m.Eventually("the commits", g.caughtUp)
	_, err := g.adm.DeleteTopic(g.t.Context(), g.topic)
	g.must(err)
	m.untilStreams(0)

	fill(g.t, []string{g.broker}, g.topic)
	m.Eventually("the new topic's commits", g.caughtUp)
	g.wantRows(2 * partitions * each)
}

// Under this protocol the group revokes the partitions before the source finds the topic gone.
func latestSkipsNothingOfANewTopic(g *group) {
	m := g.join("start = \"latest\"\ngroup_protocol = \"consumer\"")
	m.untilStreams(partitions)
	m.Eventually("the commits", g.caughtUp)
	_, err := g.adm.DeleteTopic(g.t.Context(), g.topic)
	g.must(err)
	m.untilStreams(0)

	m.Cmd.Process.Signal(syscall.SIGSTOP) // or it might start before there is anything to skip
	fill(g.t, []string{g.broker}, g.topic)
	m.Cmd.Process.Signal(syscall.SIGCONT)
	m.Eventually("the new topic's commits", g.caughtUp)
	g.wantRows(partitions * each)
}

func standbyCatchesUp(g *group, protocol string) {
	var owners []member
	for range partitions {
		owners = append(owners, g.join(protocol))
	}
	owners[0].Eventually("a partition each", func() bool {
		return !slices.ContainsFunc(owners, func(m member) bool { return m.streams() != 1 })
	})
	g.join(protocol, "--until-caught-up").Wait()
	g.wantRows(partitions * each)
}
