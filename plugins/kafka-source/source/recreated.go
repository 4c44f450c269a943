package source

import (
	"errors"

	"github.com/twmb/franz-go/pkg/kerr"
)

// noteFirstIDs remembers which topic each name first stood for, whether or not this member has
// any of its partitions. Without an id, one that goes away is taken for deleted.
func (r *reader) noteFirstIDs(now map[string]topicInfo, missing map[string]error) {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	for topic, first := range r.firstIDs {
		_, there := now[topic]
		if why := missing[topic]; first == [16]byte{} && !there && (why == nil || errors.Is(why, kerr.UnknownTopicOrPartition)) {
			r.firstIDs[topic] = noSuchTopic
		}
	}
	for topic, info := range now {
		if r.firstIDs[topic] == [16]byte{} {
			r.firstIDs[topic] = info.id
		}
	}
}

// wasRecreated reports whether a topic was created anew while this source was open. The
// caller holds announcing.
func (r *reader) wasRecreated(topic string) bool {
	first := r.firstIDs[topic]
	return first != [16]byte{} && first != r.cluster.current()[topic].id
}

// logNewID says why a topic's runs end. While the brokers are upgraded, topics
// have ids whenever the controller is one that speaks the new protocol.
func (r *reader) logNewID(topic string, was, is [16]byte) {
	switch {
	case was == [16]byte{}:
		r.log.Info("the brokers have given the topic an id, so its partitions are started again", "topic", topic)
	case is == [16]byte{}:
		r.log.Warn("the brokers no longer give the topic an id, as can happen while inter.broker.protocol.version is being raised; if it was first read with one, it is read again", "topic", topic)
	default:
		r.log.Warn("the topic was deleted and created again, or its cluster was replaced: it is another stream now, and what was left of the old one cannot be read", "topic", topic)
	}
}
