// Package dedup finds records that repeat an earlier one, in bounded memory.
package dedup

import "time"

// EntryBytes is the most that a Set allocates for each record it can remember.
const EntryBytes = 40

// maxTime is the last millisecond that an entry can hold, in the year 10889.
const maxTime = 1<<48 - 1

// Sighting is a record as a Set sees it.
type Sighting struct {
	Digest Digest
	ID     [16]byte
	// Tag is the caller's own; a Set ignores it.
	Tag uint32
	// At is in milliseconds since 1970, below 2^48. It must never decrease.
	At int64
}

// Repeat is a sighting whose content was first seen in another record.
type Repeat struct {
	Sighting
	After time.Duration
}

// Set remembers content for a window from its first sighting. When the younger of
// its two generations is full it forgets the older, so it may miss a repeat but
// never invents one. It is not safe for concurrent use.
type Set struct {
	young, old    generation
	window, reach int64
}

// NewSet makes a set of at most that many entries, but at least two.
func NewSet(window time.Duration, entries int) *Set {
	half, ms := max(entries/2, 1), window.Milliseconds()
	return &Set{young: newGeneration(half), old: newGeneration(half), window: ms, reach: ms}
}

// Check remembers a batch and appends its repeats, including those within the
// batch. A record that is delivered again does not repeat itself.
func (s *Set) Check(repeats []Repeat, batch []Sighting) []Repeat {
	for _, x := range batch {
		switch first := s.find(x.Digest); {
		case first == nil || x.At-first.at() > s.window:
			s.remember(x)
		case first.id != x.ID:
			repeats = append(repeats, Repeat{x, time.Duration(x.At-first.at()) * time.Millisecond})
		}
	}
	return repeats
}

// Reach is how far back the set could always see, and whether lack of memory made
// that less than the window.
func (s *Set) Reach() (reach time.Duration, cut bool) {
	return time.Duration(max(s.reach, 0)) * time.Millisecond, s.reach < s.window
}

func (s *Set) find(d Digest) *entry {
	if e := s.young.find(d); e != nil {
		return e
	}
	return s.old.find(d)
}

func (s *Set) remember(x Sighting) {
	if s.young.full() {
		if n := len(s.old.entries); n > 0 {
			s.reach = min(s.reach, x.At-s.old.entries[n-1].at()-1)
		}
		s.old.reset()
		s.young, s.old = s.old, s.young
	}
	s.young.add(x)
}
