package source

import (
	"slices"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// notice is a reason to tell the host of a topic.
type notice int

const (
	noRecord notice = iota
	halting
	unreachable
	noticeCount
)

// notices are kept because each list that the host gets replaces the last.
type notices struct {
	mu     sync.Mutex
	topics [noticeCount]sdk.Topic
}

// notify gives a notice, or takes it back with the zero Topic.
func (r *reader) notify(n notice, topic sdk.Topic) {
	r.notices.mu.Lock()
	defer r.notices.mu.Unlock()
	if r.notices.topics[n] == topic {
		return
	}
	r.notices.topics[n] = topic
	all := r.notices.topics
	r.events.Topics(slices.DeleteFunc(all[:], func(t sdk.Topic) bool { return t == sdk.Topic{} }))
}
