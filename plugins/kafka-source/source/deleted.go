package source

import (
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
)

// noSuchTopic is an id that Kafka reserves: no topic that can be read has it.
var noSuchTopic = [16]byte{15: 1}

// deletedAfter is how long a named topic must be unknown. A broker may just be behind.
const deletedAfter = 10 * time.Second

// forgetDeleted ends the runs of topics that are gone or hidden, which the group need not revoke.
// Their partitions are announced anew if they come back.
func (r *reader) forgetDeleted(missing map[string]error) {
	r.noteUnknown(missing)
	now := r.cluster.current()
	for topic := range r.table.topicIDs() {
		if _, there := now[topic]; !there && r.isGone(topic, missing[topic]) {
			r.log.Info("the topic is gone", "topic", topic, "access_denied", isDenied(missing[topic]))
			r.announceAnew(topic, noSuchTopic)
		}
	}
}

func (r *reader) noteUnknown(missing map[string]error) {
	r.unknownSince = missingSince(r.unknownSince, missing, kerr.UnknownTopicOrPartition)
}

// isGone waits for the sink to have what was fetched of a named topic: there is no other copy.
func (r *reader) isGone(topic string, why error) bool {
	if r.set.TopicPattern != "" {
		return why == nil || isDenied(why)
	}
	since, unknown := r.unknownSince[topic]
	inFlight := func(x *run) bool { return x.stream.Topic == topic && x.durable < x.next }
	return (unknown && time.Since(since) >= deletedAfter || r.cluster.isLongDenied(topic)) && !r.table.anyRun(inFlight)
}
