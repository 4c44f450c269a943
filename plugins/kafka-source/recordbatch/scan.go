package recordbatch

import (
	"errors"
	"fmt"
)

// Scan finds how much of a fetched partition can be trusted.
//
// A batch's checksum does not cover its offset or its leader epoch, and one
// flipped bit in an offset would skip records. Between two neighbours such a
// batch overlaps one of them. Where there is no neighbour to tell, an unexpected
// value is believed once a second fetch has shown it too.
type Scan struct {
	// Next is the position that was fetched, and afterwards the one behind
	// the trusted batches.
	Next int64
	// Epoch is the highest leader epoch that is expected.
	Epoch int32
	// Doubt is what the last scan wanted to see again, and afterwards what
	// this one wants to.
	Doubt Doubt
}

// Doubt is an unexpected batch header. The zero value is none.
type Doubt struct {
	next  int64
	epoch int32
}

// Trusted returns the length of the leading batches of in that can be passed
// on, and tells each one's leader epoch and first new position. The error is
// about what follows them: ErrPartial at the end of most full responses.
func (s *Scan) Trusted(in []byte, batch func(epoch int32, first int64)) (whole int, err error) {
	from := s.Next
	for whole < len(in) {
		b, followed, err := readInOrder(in[whole:])
		if err != nil {
			return whole, err
		}
		if b.Next > s.Next {
			afterStale := whole > 0 && s.Next == from
			if !s.believes(&b, followed && !afterStale) {
				break
			}
			batch(b.LeaderEpoch, max(b.First, s.Next))
			s.Next, s.Epoch = b.Next, max(s.Epoch, b.LeaderEpoch)
		}
		whole += b.Len
	}
	return whole, nil
}

// readInOrder reads a batch and checks it against the one that follows, if any.
func readInOrder(in []byte) (b Batch, followed bool, err error) {
	b, rest, err := Read(in)
	if err != nil {
		return b, false, err
	}
	after, err := header(rest)
	if err == nil && after.First < b.Next {
		return b, true, fmt.Errorf("read batch at offset %d: it overlaps the next one, at %d", b.First, after.First)
	}
	return b, err == nil, nil
}

func (s *Scan) believes(b *Batch, mayJump bool) bool {
	if (b.First == s.Next || b.First > s.Next && mayJump) && b.LeaderEpoch <= s.Epoch {
		return true
	}
	before := s.Doubt
	s.Doubt = Doubt{b.Next, b.LeaderEpoch}
	return s.Doubt == before
}

// Behind returns the offset behind the damaged batch, or the old messages, fetched at an offset.
// A batch's header is believed only if its count of records or the next batch agrees;
// otherwise the answer is at+1, which passes no good record.
func Behind(in []byte, at int64) int64 {
	b, err := header(in)
	if errors.Is(err, ErrOldFormat) {
		return behindOld(in, at)
	}
	if err != nil || b.First > at || b.Next <= at {
		return at + 1
	}
	if after, err := header(in[b.Len:]); err == nil && after.First == b.Next || b.Next-b.First == int64(b.Records) {
		return b.Next
	}
	return at + 1
}
