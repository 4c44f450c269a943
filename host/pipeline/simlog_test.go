package pipeline

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// simLog is a stream as the broker has it. Raw has it under one name, or, where
// logs are cut, under several: each of them is a simStream.
type simLog struct {
	tenure uint64 // of the latest assignment in a group

	s    *sim
	at   sdk.Stream // as the broker calls it now
	salt uint64
	// base is the first position that ever was. What is below start is gone,
	// below forced for other reasons than that it was committed.
	base, start, end, forced int64
	// leads are those under which records were written, the oldest first. At one
	// position two leaders wrote different records.
	leads     []simLead
	committed int64
	mark      simMark
	under     *simStream // the name that was committed; nil: raw may lack what was
	// stale is what was committed of the topic before that had this name.
	stale      int64
	staleMark  simMark
	owner      *simReader
	assignedAt time.Time
	run        uint64 // the owner's; 0: none
	deleted    bool

	seen  bool // it was started since the broker names it
	names []*simStream
	now   *simStream // under which it is read
}

// simLead is a leader, and its first position.
type simLead struct{ Leader, From int64 }

// simMark is what a source stores with a position: the name under which it was
// read, and what the broker called the stream then.
type simMark struct{ name, broker string }

// incarnation is the one that an assignment says was committed.
func (m simMark) incarnation(now string) string {
	if base, _, _ := strings.Cut(m.name, "~"); base == "" && m.broker != "" && m.broker != now {
		return m.broker
	}
	return m.name
}

// times is how often the record that stands at a position is in raw. The lock is
// held.
func (l *simLog) times(pos int64) (n int) {
	for _, p := range l.names {
		if p.has(p.rows, pos) > 0 && p.wrote[pos] == l.lead(pos) {
			n += p.has(p.rows, pos)
		}
	}
	return n
}

// nowhere counts what the log has and raw lacks. The lock is held.
func (l *simLog) nowhere() (n int64) {
	for pos := max(l.forced, l.base); pos < l.end; pos++ {
		if l.exists(pos) && l.times(pos) == 0 {
			n++
		}
	}
	return n
}

// lead is who wrote what stands at a position. The lock is held.
func (l *simLog) lead(pos int64) (leader int64) {
	for _, x := range l.leads {
		if x.From <= pos {
			leader = x.Leader
		}
	}
	return leader
}

// cut takes records from a log's end, as a leader does that never had them. What
// is written next is others. The lock is held.
func (l *simLog) cut(at int64) {
	l.s.step("cut", "broker", l.now, at, l.end)
	leader := l.lead(l.end) + 1
	l.leads = slices.DeleteFunc(l.leads, func(x simLead) bool { return x.From >= at })
	l.leads = append(l.leads, simLead{leader, at})
	l.end = at
}

// differs is the first position below next where another record stands than was
// read under known, or next. Of what is gone a broker does not say. The lock is
// held.
func (l *simLog) differs(known []simLead, next int64) int64 {
	for i, x := range known {
		to := next
		if i+1 < len(known) {
			to = min(to, known[i+1].From)
		}
		if at := l.first(x.Leader, max(x.From, l.start), to); at < to {
			return at
		}
	}
	return next
}

// first is the first position of [from, to) that another leader wrote, or
// nobody, or to.
func (l *simLog) first(leader, from, to int64) int64 {
	if from >= to || l.lead(from) != leader {
		return from
	}
	for _, x := range l.leads {
		if x.From > from {
			to = min(to, x.From)
		}
	}
	return max(from, min(to, l.end))
}

// stream finds what raw calls by a name. Where logs are cut it may be a new one
// of a stream that the broker has. nil: there is none. The lock is held.
func (s *sim) stream(k sdk.Stream) *simStream {
	if p := s.byKey[k]; p != nil || s.pr.kind != cutLogs {
		return p
	}
	base, _, _ := strings.Cut(k.Incarnation, "~")
	for _, l := range s.logs {
		if l.at.Topic == k.Topic && l.at.Partition == k.Partition && (base == l.at.Incarnation || base == l.names[0].key.Incarnation) {
			return s.called(k, l)
		}
	}
	return nil
}

// called gives a log another name in raw. The lock is held.
func (s *sim) called(k sdk.Stream, l *simLog) *simStream {
	p := &simStream{simLog: l, wrote: map[int64]int64{}, key: k, name: fmt.Sprint(k.Topic, k.Incarnation, "/", k.Partition)}
	l.names = append(l.names, p)
	s.streams, s.byKey[k] = append(s.streams, p), p
	return p
}

// log finds what the broker calls by a name now. The lock is held.
func (s *sim) log(k sdk.Stream) *simStream {
	for _, l := range s.logs {
		if l.at == k {
			return l.now
		}
	}
	return nil
}

// everyLog is all streams that the broker ever had, as they are read now. The
// lock is held.
func (s *sim) everyLog() []*simStream {
	out := make([]*simStream, len(s.logs))
	for i, l := range s.logs {
		out[i] = l.now
	}
	return out
}
