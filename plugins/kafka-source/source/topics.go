package source

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/twg-io/twg/sdk"
)

// tellTopics tells the host what became of the topics, when that has changed.
func (r *reader) tellTopics(missing map[string]error) {
	r.announcing.Lock() // so that what is told last is newest
	defer r.announcing.Unlock()
	r.tellTopicsLocked(missing)
}

func (r *reader) tellTopicsLocked(missing map[string]error) {
	now, behind := r.cluster.current(), r.behind()
	var list []sdk.Topic
	names := r.topicNames(now, missing)
	if len(names) == 0 {
		list = append(list, r.set.noMatch())
	}
	for _, name := range names {
		info, there := now[name]
		if !there {
			list = append(list, absent(name, missing[name]))
			continue
		}
		list = append(list, sdk.Topic{Name: name, Presence: sdk.TopicThere, ReadElsewhere: r.readElsewhere(name, info)})
		if n, lacks := r.picked.lacks(info); lacks {
			list = append(list, sdk.Topic{Name: name, Presence: sdk.TopicAbsent,
				Reason: fmt.Sprintf("it has no partition %d; add it, or correct partitions", n)})
		}
	}
	lacking := slices.ContainsFunc(list, func(t sdk.Topic) bool { return t.Presence != sdk.TopicThere })
	for _, name := range names {
		if of := slices.DeleteFunc(slices.Clone(behind), func(x incarnated) bool { return x.topic != name }); len(of) > 0 {
			list = append(list, r.elsewhereTopic(of))
		}
	}
	r.missing, r.lacking, r.surveyed = missing, lacking, append(list, r.upcoming(now)...)
	r.tell()
}

// upcoming lists the topics with partitions that are about to be announced. A host
// that has other streams would not wait for them. The caller holds announcing.
func (r *reader) upcoming(now map[string]topicInfo) (list []sdk.Topic) {
	for _, p := range r.table.unannounced() {
		if _, exists := now[p.topic].leaders[p.num]; exists && r.hasAnnounced {
			list = append(list, sdk.Topic{Name: p.topic, Presence: sdk.TopicPending, Reason: "some of its partitions have yet to be started"})
		}
	}
	return slices.Compact(list)
}

// answered tells the host that the brokers answer, or with an error, that they
// do not: until they do, no topic can be read.
func (r *reader) answered(err error) {
	silent := make(map[string]string)
	if err != nil {
		for _, topic := range r.topicNames(r.cluster.current(), nil) {
			silent[topic] = "the brokers " + strings.Join(r.set.Brokers, ", ") + " " + failureOf(r.blame(err))
		}
	}
	r.tellSilent(silent)
}

// failureOf does not call a refusal silence.
func failureOf(err error) string {
	if ruleFor(err) != outage {
		return "cannot be used: " + explain(err)
	}
	return "do not answer: " + explain(err)
}

// tellSilent tells the host of which topics not all can be read, as a broker does
// not answer, and why. It can be read of the others.
func (r *reader) tellSilent(silent map[string]string) {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	r.silent = silent
	if r.surveyed != nil { // the first word about the topics is a survey's
		r.tell()
	}
}

// tell is called with announcing held.
func (r *reader) tell() {
	if list := silenced(r.surveyed, r.silent); !r.settling && !slices.Equal(list, r.told) {
		r.told = list
		r.events.Topics(list)
	}
}

// silenced gives a silent topic that one reason to be pending. What follows it in the
// list, such as who has its partitions, is out of date.
func silenced(surveyed []sdk.Topic, silent map[string]string) (list []sdk.Topic) {
	pending := make(map[string]bool)
	for _, t := range surveyed {
		if why := silent[t.Name]; why != "" && t.Presence == sdk.TopicThere {
			t.Presence, t.Reason, pending[t.Name] = sdk.TopicPending, why, true
		} else if t.Presence == sdk.TopicPending && pending[t.Name] {
			continue
		}
		list = append(list, t)
	}
	return list
}

// tellTopicsAgain is tellTopics when only what others have may have changed.
func (r *reader) tellTopicsAgain() {
	r.announcing.Lock()
	missing, told := r.missing, r.told != nil
	r.announcing.Unlock()
	if told {
		r.tellTopics(missing)
	}
}

// absent says why a topic cannot be read, and whether that ends by itself.
func absent(name string, err error) sdk.Topic {
	t := sdk.Topic{Name: name, Presence: sdk.TopicAbsent}
	switch {
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		t.Reason = "it does not exist; create it, or correct topics"
	case isDenied(err):
		t.Reason = "the user may not read it; allow DESCRIBE and READ on it, or leave it out"
	case errors.Is(err, kerr.InvalidTopicException):
		t.Reason = "the brokers accept no topic of that name; correct topics"
	case err != nil:
		t.Presence, t.Reason = sdk.TopicPending, err.Error()
	default:
		t.Presence, t.Reason = sdk.TopicPending, "the brokers say nothing about it"
	}
	return t
}

// lacks returns the first partition that is named and not there.
func (p picked) lacks(info topicInfo) (n int32, lacks bool) {
	for _, n := range p.nums {
		if _, there := info.leaders[n]; !there {
			return n, true
		}
	}
	return 0, false
}

// unread reports whether anything that is to be read is not there: somebody
// may be about to create it.
func (r *reader) unread() bool {
	r.announcing.Lock()
	defer r.announcing.Unlock()
	return r.lacking
}
