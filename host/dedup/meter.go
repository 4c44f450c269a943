package dedup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk/frame"
)

// Meter counts repeats. It sorts the records by timestamp first, so that neither
// the order of reading nor a stray timestamp pushes others out of the window.
type Meter struct {
	identity Identity
	hasher   *Hasher
	spool    spool
	numbers  map[string]uint32 // indexes into topics
	topics   []Topic
	parts    [][]byte
}

// Topic is what was counted in one topic.
type Topic struct {
	Name    string `json:"name"`
	Records int64  `json:"records"`
	Repeats int64  `json:"repeats"`
	// NotCompared lack a part of the identity.
	NotCompared int64 `json:"not_compared"`
	// Untimed have no usable timestamp, and are compared only with each other.
	Untimed      int64 `json:"untimed"`
	LongestGapMS int64 `json:"longest_gap_ms"`
}

// Report is the result of a Meter.
type Report struct {
	Topics   []Topic `json:"topics"`
	WindowMS int64   `json:"window_ms"`
	// WindowCut says that memory at times held only ReachMS of the window.
	WindowCut bool  `json:"window_cut"`
	ReachMS   int64 `json:"reach_ms"`
}

// NewMeter makes a meter that writes 40 bytes a record to file.
func NewMeter(identity Identity, file Scratch) *Meter {
	return &Meter{identity: identity, hasher: NewHasher(), spool: spool{file: file, runLength: runLength}, numbers: map[string]uint32{}, topics: []Topic{}}
}

// Add takes records in any order.
func (m *Meter) Add(topic string, id [16]byte, r *frame.Record) error {
	n := m.number(topic)
	m.topics[n].Records++
	m.parts = m.identity.appendParts(append(m.parts[:0], []byte(topic)), r)
	if slices.ContainsFunc(m.parts[1:], func(p []byte) bool { return p == nil }) {
		m.topics[n].NotCompared++
		return nil
	}
	if timeOf(r) == 0 {
		m.topics[n].Untimed++
	}
	return explain(m.spool.add(Sighting{m.hasher.Sum(m.parts...), id, n, timeOf(r)}))
}

func (m *Meter) number(topic string) uint32 {
	n, ok := m.numbers[topic]
	if !ok {
		n, topic = uint32(len(m.topics)), strings.Clone(topic)
		m.numbers[topic], m.topics = n, append(m.topics, Topic{Name: topic})
	}
	return n
}

// Rename changes how the topics so far are reported, for example to hide secrets.
func (m *Meter) Rename(rename func(string) string) {
	for i, t := range m.topics {
		m.topics[i].Name = rename(t.Name)
	}
}

// Finish counts with a Set of at most memory bytes. It ends the meter's use.
func (m *Meter) Finish(ctx context.Context, window time.Duration, memory int64) (Report, error) {
	if err := m.spool.flush(); err != nil {
		return Report{}, explain(err)
	}
	set := NewSet(window, int(min(memory/EntryBytes, m.spool.size/sightingBytes+1)))
	err := m.count(ctx, set)
	slices.SortFunc(m.topics, func(a, b Topic) int { return strings.Compare(a.Name, b.Name) })
	reach, cut := set.Reach()
	return Report{m.topics, window.Milliseconds(), cut, reach.Milliseconds()}, err
}

func (m *Meter) count(ctx context.Context, set *Set) error {
	room := make([]Sighting, 0, 1024)
	for ctx.Err() == nil {
		batch, err := m.spool.fill(room)
		if err != nil || len(batch) == 0 {
			return explain(err)
		}
		for _, r := range set.Check(nil, batch) {
			t := &m.topics[r.Tag]
			t.Repeats, t.LongestGapMS = t.Repeats+1, max(t.LongestGapMS, r.After.Milliseconds())
		}
	}
	return ctx.Err()
}

func explain(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("sort records: %w; set TMPDIR to a disk with %d bytes free for each", err, sightingBytes)
}
