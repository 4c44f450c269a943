package sample

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

const (
	// together is how many partitions are read at a time, and how many streams a sample is taken from at least.
	together   = 16
	unknownEnd = math.MaxInt64
)

// run is what was read of one stream.
type run struct {
	records        []Record
	next, end      int64
	topic, label   string
	wanted         int
	bytes, room    int
	ended, dropped bool
}

func (r *run) done() bool {
	return r.ended || r.next >= r.end || len(r.records) >= r.wanted || r.bytes >= r.room
}

func (r *run) take(f frame.View, span sdk.Span) {
	for i := 0; i < f.NumRecords() && !r.done(); i++ {
		if f.Stream(f.StreamIndex(i)) == span.Stream {
			record := copyOf(f, i)
			r.records = append(r.records, Record{Record: record, Stream: span.Stream, Where: fmt.Sprintf("%s position %d", r.label, record.Position)})
			r.bytes += sizeOf(record)
		}
	}
	r.next = span.Next
}

func copyOf(f frame.View, row int) (r frame.Record) {
	f.Record(row, &r)
	r.Key, r.Value = bytes.Clone(r.Key), bytes.Clone(r.Value)
	for i, h := range r.Headers {
		r.Headers[i].Value = bytes.Clone(h.Value)
	}
	return r
}

func sizeOf(r frame.Record) int {
	size := len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += len(h.Value)
	}
	return size
}

// step is what to ask of the source next.
type step struct {
	drop     []uint64
	start    []sdk.Query
	credit   int64
	finished bool
	err      error
}

func (in *inbox) next() (s step) {
	in.mu.Lock()
	defer in.mu.Unlock()
	s.credit, in.spent = in.spent, 0
	t := in.narrow()
	s.drop = in.toDrop()
	switch {
	case in.err != nil:
		s.finished, s.err = true, in.err
	case t.open == 0 && t.suffices(in.options.Records), t.open+len(in.waiting) == 0 && !in.expectsStreams():
		s.finished = true
	default:
		s.start = in.toStart(t.open == 0)
	}
	return s
}

func (in *inbox) toDrop() (numbers []uint64) {
	for i, r := range in.runs {
		if r.done() && !r.dropped {
			r.dropped, numbers = true, append(numbers, uint64(i+1))
		}
	}
	return numbers
}

// toStart takes the first partition of every topic at once, since a file may wait for the start of
// another: a log for its rotations, the last one for the next. Other partitions follow in rounds.
func (in *inbox) toStart(newRound bool) (queries []sdk.Query) {
	slices.SortStableFunc(in.waiting, func(a, b sdk.Query) int {
		return cmp.Or(cmp.Compare(a.Stream.Partition, b.Stream.Partition), cmp.Compare(a.Stream.Topic, b.Stream.Topic))
	})
	n := 0
	for n < len(in.waiting) && (in.waiting[n].Stream.Partition == 0 || newRound && n < together) {
		n++
	}
	queries, in.waiting = in.waiting[:n:n], in.waiting[n:]
	return queries
}

func (in *inbox) expectsStreams() bool {
	return len(in.runs)+len(in.topics) == 0 || slices.ContainsFunc(in.topics, func(t sdk.Topic) bool {
		return t.Presence != sdk.TopicAbsent && !slices.ContainsFunc(in.runs, func(r *run) bool { return r.topic == t.Name })
	})
}

func (in *inbox) noteUnresolved(queries []sdk.Query, resolved []sdk.Resolved) {
	in.mu.Lock()
	defer in.mu.Unlock()
	found := map[sdk.Stream]bool{}
	for _, r := range resolved {
		found[r.Stream] = true
	}
	for _, q := range queries {
		if !found[q.Stream] {
			in.notes = append(in.notes, fmt.Sprintf("%s/%d was not read: the source cannot say where it begins.", q.Stream.Topic, q.Stream.Partition))
		}
	}
}

func (in *inbox) begin(resolved []sdk.Resolved) (starts []sdk.Start) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, r := range resolved {
		label := fmt.Sprintf("%s/%d", in.options.Hide(r.Stream.Topic), r.Stream.Partition)
		in.runs = append(in.runs, &run{label: label, topic: r.Stream.Topic, next: r.Position, end: unknownEnd, wanted: in.options.Records, room: MaxBytes})
		starts = append(starts, sdk.Start{Stream: r.Stream, Run: uint64(len(in.runs)), Position: r.Position})
	}
	return starts
}

func (in *inbox) sample() *Sample {
	in.mu.Lock()
	defer in.mu.Unlock()
	s := &Sample{Notes: in.notes}
	for i, n := range shares(in.runs, in.options.Records) {
		s.Records = append(s.Records, in.runs[i].records[:n]...)
	}
	if in.narrowed {
		s.note("Only the first %d files or partitions with records were sampled.", tallyOf(in.runs).filled)
	}
	for _, t := range in.topics {
		if t.Presence != sdk.TopicThere {
			s.note("Topic %q was not read: %s.", t.Name, t.Reason)
		}
	}
	for i, note := range s.Notes {
		s.Notes[i] = in.options.Hide(note)
	}
	return s
}
