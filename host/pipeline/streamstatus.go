package pipeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
)

// StreamStatus describes one stream.
type StreamStatus struct {
	Stream    sdk.Stream
	Committed int64 // sdk.NoPosition before the first commit
	Began     int64 // where reading began; like the next two, sdk.NoPosition until then
	Frontier  int64 // everything below it is durable
	Tail      int64 // everything below it has been read
	End       int64 // -1 if unknown
	// LagAge is the age of the oldest uncommitted record, negative if unknown. Holes
	// counts the gaps in what the sink holds.
	LagAge time.Duration
	Holes  int
}

// Lag is the number of uncommitted positions, or 0 if the end is unknown.
func (s StreamStatus) Lag() int64 {
	if s.End < 0 {
		return 0
	}
	return max(s.End-s.lagFrom(), 0)
}

// lagFrom is the position that lag counts from. Before the first commit that is where
// reading began, because records that the source had already lost are not lag.
func (s StreamStatus) lagFrom() int64 {
	if s.Committed < 0 {
		return max(s.Began, 0)
	}
	return s.Committed
}

// report takes the timestamp of each run's oldest waiting record.
func (a *assignments) report(s *Status, oldestMS map[uint64]int64) {
	s.Observed.Idle, s.Observed.IdleSince = a.describeIdle()
	now := time.Now()
	for _, st := range a.streams {
		s.Streams = append(s.Streams, a.statusOf(st, now, oldestMS[st.run]))
	}
	slices.SortFunc(s.Streams, func(x, y StreamStatus) int {
		return cmp.Or(cmp.Compare(x.Stream.Topic, y.Stream.Topic), cmp.Compare(x.Stream.Partition, y.Stream.Partition))
	})
}

func (a *assignments) statusOf(st *stream, now time.Time, oldestMS int64) StreamStatus {
	s := StreamStatus{Stream: st.key, Committed: st.committed(), Began: st.began, Frontier: sdk.NoPosition, Tail: sdk.NoPosition, End: st.end}
	if g, ok := a.gate.Run(st.run); ok {
		s.Committed, s.Frontier, s.Tail = g.Committed, g.Frontier, g.Tail
	}
	if s.End >= 0 { // the source reports the end only now and then
		s.End = max(s.End, s.Tail, s.Committed)
	}
	s.LagAge, s.Holes = st.lagAge(now, s.lagFrom(), s.End, oldestMS), st.holes()
	return s
}

// describeIdle describes the streams that are assigned but not being read.
func (a *assignments) describeIdle() (text string, since time.Time) {
	var first *stream
	n := 0
	for _, st := range a.streams {
		if st.idle.IsZero() {
			continue
		}
		if n++; first == nil || st.idle.Before(first.idle) {
			first = st
		}
	}
	if first == nil {
		return "", time.Time{}
	}
	why := "its start has not been answered yet"
	if first.startErr != nil {
		why = first.startErr.Error()
	}
	return fmt.Sprintf("%d of %d streams are assigned but not being read, such as %s: %s", n, len(a.streams), first.key, why), first.idle
}
