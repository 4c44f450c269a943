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
