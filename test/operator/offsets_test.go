//go:build services

package operator

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func (w *world) setOffset(at int64) {
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, at, -1)
	w.must(kadm.NewClient(w.source.client).CommitAllOffsets(w.t.Context(), "g", offsets))
}

func TestAnOffsetSetByHandIsReported(t *testing.T) {
	for name, c := range map[string]struct {
		offset             int64
		policy, says, want string
	}{
		"back":           {0, "", "use twg reset", "a b c d e"},
		"forward":        {2, "", "skipping [1,2)", "a c d e"},
		"beyond the end": {5, "", "skipping [1,3)", "a d e"},
		"ignored":        {2, `on_seek = "ignore"`, "all the same", "a b c d e"},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topic, table))
			w.edit("{", "{\n"+c.policy)
			w.source.add("a")
			w.sh(catchUp, 0)
			w.source.add("b", "c")
			w.setOffset(c.offset)
			w.sh(catchUp, 0, c.says)
			w.source.add("d", "e")
			w.sh(catchUp, 0)
			w.want(c.want)
		})
	}
}

func TestStatusShowsWhatRawWillNeverGet(t *testing.T) {
	w := newWorld(t, from(topic, table, lake))
	w.edit("{", "{\non_gap = \"continue\"")
	w.source.add("a")
	w.sh(catchUp+" && twg status p.hcl", 0, "Nothing is missing")
	w.source.add("b", "c", "d", "e")
	w.setOffset(2)
	w.expire(4)
	w.sh(catchUp+" && twg status p.hcl | tr -s ' '", 0, "orders/0 2 1\n", "Nothing else is missing")
	w.want("a e")
}

func TestAStrangerInTheGroupCostsNoRecord(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.sh(catchUp, 0)
	toBoth := func(first, second string) {
		w.must(w.source.client.ProduceSync(t.Context(), kgo.StringRecord(first), &kgo.Record{Partition: 1, Value: []byte(second)}).FirstErr())
	}
	toBoth("a", "b")
	h := w.start("run", "p.hcl")
	h.Eventually("the first rows", func() bool { return w.sinks[0].holds() == "a b" })
	stranger, err := kgo.NewClient(kgo.SeedBrokers(w.source.broker.ListenAddrs()...), kgo.ConsumerGroup("g"), kgo.ConsumeTopics("orders"), kgo.HeartbeatInterval(300*time.Millisecond))
	w.must(err)
	defer stranger.Close()
	h.Eventually("the stranger's partition", func() bool { return len(stranger.CommittedOffsets()) > 0 })
	toBoth("c", "d")
	w.must(stranger.CommitRecords(t.Context(), stranger.PollFetches(t.Context()).Records()[0]))
	stranger.LeaveGroup()
	h.Eventually("all rows", func() bool { return w.sinks[0].holds() == "a b c d" })
	h.Stop()
}
