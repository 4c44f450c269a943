package source

import (
	"slices"

	"github.com/twg-io/twg/sdk"
)

// halt stops delivery of the partitions' runs, but leaves them open to
// commits, and returns the runs.
func (t *table) halt(parts map[string][]int32) []uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	var ids []uint64
	t.each(parts, func(_ partition, s *stream) {
		s.leaving = true
		if s.run != nil {
			s.run.over = true
			ids = append(ids, s.run.id)
		}
	})
	slices.Sort(ids)
	t.notify()
	return ids
}

// removal is what has left the table, for the host to be told.
type removal struct {
	runs    []uint64
	streams []sdk.Stream // those that were announced
}

// discard ends s. The caller holds mu.
func (t *table) discard(s *stream, gone *removal) {
	if s.announced {
		gone.streams = append(gone.streams, s.id)
	}
	if s.run != nil {
		gone.runs = append(gone.runs, s.run.id)
		t.end(s)
	}
}

// remove takes partitions away.
func (t *table) remove(parts map[string][]int32) (gone removal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.each(parts, func(p partition, s *stream) {
		t.discard(s, &gone)
		delete(t.owned, p)
	})
	slices.Sort(gone.runs)
	t.notify()
	return gone
}

// replace ends what runs under a topic's name with another topic id than the
// current one: the topic was deleted and created again. The partitions stay
// and want to be announced anew.
func (t *table) replace(topic string, id [16]byte) (gone removal) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for p, s := range t.owned {
		if p.topic == topic && s.announced && s.topicID != id {
			t.discard(s, &gone)
			t.owned[p] = t.newStream(s.leaving)
		}
	}
	slices.Sort(gone.runs)
	t.notify()
	return gone
}

// each calls f for the owned ones of parts. The caller holds mu.
func (t *table) each(parts map[string][]int32, f func(partition, *stream)) {
	for topic, nums := range parts {
		for _, n := range nums {
			p := partition{topic, n}
			if s := t.owned[p]; s != nil {
				f(p, s)
			}
		}
	}
}
