package source

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/twg-io/twg/sdk"
)

var topicIDText = regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// adoptAny in adopt_offsets takes the offsets of whichever topic.
const adoptAny = "any"

func (s *Settings) checkAdoption() (d sdk.Diagnostics) {
	for i, id := range s.AdoptOffsets {
		if id != adoptAny && !topicIDText.MatchString(id) {
			d = append(d, diagnose([]string{"adopt_offsets", strconv.Itoa(i)}, "Not a topic id", `Write the old topic's id as twg logs it, a UUID in lower case, or "any".`))
		}
	}
	return d
}

// topicID is the id of the topic that the offset was committed for; empty if
// its brokers had none.
func (m metadata) topicID() string {
	base, _, _ := strings.Cut(m.Incarnation, cutMark)
	return cmp.Or(m.Topic, base)
}

// adopt makes offsets that were copied from another cluster count for the topics
// here, as far as the settings ask for it. Nothing else tells them from those of
// a deleted topic, which would skip records of its successor.
func (r *reader) adopt(held committedOffsets, topics map[string]topicInfo) {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	for p, o := range held {
		was, is := o.meta.topicID(), incarnation(topics[p.topic].id)
		asked := slices.Contains(r.set.AdoptOffsets, was) || slices.Contains(r.set.AdoptOffsets, adoptAny)
		if asked && o.meta.Version != 0 && was != is && !r.wasRecreated(p.topic) {
			o.adopted, o.meta.Incarnation, o.meta.Topic = true, is, ""
			held[p] = o
		}
	}
}

// startUnadopted is for a partition whose offset was not copied. A start at "latest" is left
// from the first cluster, and would skip what was never read there.
func (r *reader) startUnadopted(a *sdk.Assignment) {
	if a.Initial == sdk.StartLatest {
		a.Initial = sdk.StartEarliest
	}
	r.warn("adopt_offsets is set, but the group has no offset for this partition and perhaps others, so records that came from the other cluster may be stored again; "+
		"MirrorMaker copies offsets only with sync.group.offsets.enabled", a.Stream.Topic,
		"group", r.set.Group, "topic", a.Stream.Topic, "partition", a.Stream.Partition)
}

// logForeign says, once for a topic, what becomes of another topic's offsets.
// The caller holds announcing.
func (r *reader) logForeign(id sdk.Stream, o committedOffset) {
	switch was := o.meta.topicID(); {
	case o.adopted:
		if _, ok := r.sparse.now("adopted " + id.Topic); ok {
			r.log.Info("continuing at the offsets that were copied from another cluster", "group", r.set.Group, "topic", id.Topic)
		}
	case was == "" || was == id.Incarnation || r.wasRecreated(id.Topic):
	case id.Incarnation == "":
		r.warn("the brokers no longer give the topic an id, so nothing tells whether it is the same; if it was first read with one, it may be read again", id.Topic,
			"group", r.set.Group, "topic", id.Topic, "old_topic_id", was)
	default:
		r.warn("the group's offsets belong to another topic of this name, so this one is read from its beginning, or from where the sink last left it; "+
			"if they were copied from another cluster, adopt_offsets continues at them", id.Topic,
			"group", r.set.Group, "topic", id.Topic, "old_topic_id", was)
	}
}
