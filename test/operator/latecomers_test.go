//go:build services

package operator

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

func (w *world) startAtLatest() { w.edit("group =", "start = \"latest\"\ngroup =") }

func (w *world) admin() *kadm.Client { return kadm.NewClient(w.source.client) }

// produceTo has a client of its own, whose metadata is fresh.
func (w *world) produceTo(topic string, partition int32, value string) {
	c, err := kgo.NewClient(kgo.SeedBrokers(w.source.broker.ListenAddrs()...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	w.must(err)
	defer c.Close()
	w.must(c.ProduceSync(w.t.Context(), &kgo.Record{Topic: topic, Partition: partition, Value: []byte(value)}).FirstErr())
}

func (w *world) createTopic(name, value string) {
	_, err := w.admin().CreateTopic(w.t.Context(), 1, 1, nil, name)
	w.must(err)
	w.produceTo(name, 0, value)
}

func (w *world) recreateTopic(value string) {
	_, err := w.admin().DeleteTopic(w.t.Context(), "orders")
	w.must(err)
	w.createTopic("orders", value)
}

func (w *world) addPartition(value string) {
	_, err := w.admin().CreatePartitions(w.t.Context(), 1, "orders")
	w.must(err)
	w.produceTo("orders", 2, value)
}

func (w *world) deleteGroup() {
	_, err := w.admin().DeleteGroup(w.t.Context(), "g")
	w.must(err)
}

func TestLatestAppliesOnceThoughTheGroupIsGone(t *testing.T) {
	t.Parallel()
	const named, pattern = `topics = ["orders"]`, `topic_pattern = "orders.*"`
	for name, c := range map[string]struct {
		gate         func(*world) sink
		topics, want string
		change       func(*world)
	}{
		"added partition":    {table, named, "new", func(w *world) { w.addPartition("new") }},
		"matching topic":     {lake, pattern, "new", func(w *world) { w.createTopic("orders2", "new") }},
		"recreated, table":   {table, named, "new", func(w *world) { w.recreateTopic("new") }},
		"recreated, Parquet": {lake, named, "new", func(w *world) { w.recreateTopic("new") }},
		"newly named topic":  {table, named, "", func(w *world) { w.createTopic("more", "old"); w.edit(`"orders"`, `"orders", "more"`) }},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, from(topic, c.gate))
			w.startAtLatest()
			w.edit(named, c.topics)
			w.source.add("old")
			w.sh(catchUp, 0)
			w.deleteGroup()
			c.change(w)
			w.sh(catchUp, 0)
			w.want(c.want)
		})
	}
}

func TestATypedGateKnowsARecreatedTopic(t *testing.T) {
	w := gatingTable(t, "append")
	w.startAtLatest()
	w.source.add(order(1, 1))
	w.sh(catchUp, 0)
	w.deleteGroup()
	w.recreateTopic(order(2, 2))
	w.sh(catchUp, 0)
	w.wantAnswer(amountsByID, "2=2")
}

func TestAResetDoesNotHideTheFirstRun(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.source.add("a")
	w.sh(catchUp+" && twg reset --stream orders --start latest --yes p.hcl", 0)
	w.startAtLatest()
	w.deleteGroup()
	w.addPartition("new")
	w.sh(catchUp, 0, "start applies only to the first run")
	w.want("a new")
}

func TestAResetIsNoFirstRun(t *testing.T) {
	w := newWorld(t, from(topic, table))
	w.startAtLatest()
	w.source.add("a")
	w.produceTo("orders", 1, "old")
	w.sh("twg reset --stream orders/0 --yes p.hcl && "+catchUp, 0)
	w.want("a")
}
