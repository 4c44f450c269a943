package source

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
)

func TestPattern(t *testing.T) {
	s := together(t)
	defer s.wait()
	for name, change := range map[string]func(*Settings){
		"classic":  func(*Settings) {},
		"consumer": func(s *Settings) { s.GroupProtocol = "consumer" },
		"latest":   func(s *Settings) { s.Start = "latest" },
		"all":      func(s *Settings) { s.Group, s.Partitions = "", []string{"all"} },
		"named":    func(s *Settings) { s.Group, s.Partitions = "", []string{"0"} },
	} {
		s.run(name, func(t *testing.T) {
			b := newBroker(t, kfake.BrokerConfigs(map[string]string{"group.consumer.heartbeat.interval.ms": "100"}))
			set := b.settings("g")
			change(&set)
			followsPattern(t, b, set, "ev")
		})
	}
}

func followsPattern(t *testing.T, b *broker, set Settings, prefix string) {
	set.TopicPattern = prefix + `-\d|__.*`
	b.create(1, "old-"+prefix+"-1", nil)
	b.create(1, prefix+"-1-dead", nil)
	h := newHost(t)
	h.brokersGo = true
	h.open(set).toldLast(set.noMatch())
	first, second := prefix+"-1", prefix+"-2"
	for i, topic := range []string{first, second} {
		b.create(1, topic, nil)
		b.fill(topic, 0, 0, 5)
		h.untilAt(topic, 0, 5)
		h.untilRows(5 * (i + 1))
	}
	h.toldLast(there(first), there(second))
	if _, err := b.admin.DeleteTopic(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	h.toldLast(there(second))
	b.poll("end of the deleted topic's run", func() bool { return len(h.live()) == 1 })
	h.untilCalm()
}

func TestTopicCreatedWhileStoppedIsReadWhole(t *testing.T) {
	t.Parallel()
	b := filled(t)
	set := b.settings("g")
	set.TopicPattern, set.Start = "t.*", "latest"
	h := newHost(t).open(set)
	h.untilAt("t", 0, 10)
	h.close()
	b.create(1, "t2", nil)
	b.fill("t2", 0, 0, 5)
	if first := newHost(t).open(set).untilRows(5)[0]; first.stream.Topic != "t2" || h.count() > 0 {
		t.Errorf("%d rows, then %+v; want nothing of t", h.count(), first)
	}
}

func TestRecreatedWithFewerPartitions(t *testing.T) {
	s := together(t)
	defer s.wait()
	for group, partitions := range map[string][]string{"g": nil, "": {"all"}} {
		s.run("group "+group, func(t *testing.T) {
			b := newBroker(t)
			set := b.settings(group, "t")
			set.Partitions = partitions
			survivesShrinking(t, b, set)
		})
	}
}

func survivesShrinking(t *testing.T, b *broker, set Settings) {
	topic := set.Topics[0]
	b.create(3, topic, nil)
	h := newHost(t)
	h.brokersGo = true
	h.open(set).until("three runs", func() bool { return len(h.ends) == 3 })
	recreate(t, b, topic)
	b.produceAnew(topic, 5)
	now := h.untilRows(5)[0].stream
	h.close()
	for _, a := range h.assigned {
		if a.Stream.Incarnation == now.Incarnation && a.Stream.Partition > 0 {
			t.Errorf("%v does not exist; a host that resolves it with the others starts none", a.Stream)
		}
	}
}
