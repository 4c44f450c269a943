package dedup

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/binary"
	"io"
	"slices"
)

const (
	sightingBytes = 40
	runLength     = 1 << 18
)

// Scratch is an empty temporary file.
type Scratch interface {
	io.Writer
	io.ReaderAt
}

// spool sorts sightings by time: it writes sorted runs to a file and merges them.
type spool struct {
	file      Scratch
	runLength int
	size      int64
	pending   []Sighting
	runs      []*run // ordered by head
}

type run struct {
	head Sighting
	rest *bufio.Reader
}

func byTime(a, b Sighting) int {
	return cmp.Or(cmp.Compare(a.At, b.At), bytes.Compare(a.ID[:], b.ID[:]))
}

func (s *spool) add(x Sighting) error {
	if s.pending = append(s.pending, x); len(s.pending) < s.runLength {
		return nil
	}
	return s.flush()
}

func (s *spool) flush() error {
	slices.SortFunc(s.pending, byTime)
	b := make([]byte, 0, len(s.pending)*sightingBytes)
	for _, x := range s.pending {
		b = append(append(b, x.Digest[:]...), x.ID[:]...)
		b = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint32(b, x.Tag), uint64(x.At))
	}
	if _, err := s.file.Write(b); err != nil {
		return err
	}
	written := io.NewSectionReader(s.file, s.size, int64(len(b)))
	s.size, s.pending = s.size+written.Size(), s.pending[:0]
	return s.advance(&run{rest: bufio.NewReader(written)})
}

// advance reads a run's next sighting and queues the run, unless it has ended.
func (s *spool) advance(r *run) error {
	var b [sightingBytes]byte
	if _, err := io.ReadFull(r.rest, b[:]); err == io.EOF {
		return nil
	} else if err != nil {
		return err
	}
	r.head = Sighting{Digest(b[:]), [16]byte(b[12:]), binary.BigEndian.Uint32(b[28:]), int64(binary.BigEndian.Uint64(b[32:]))}
	i, _ := slices.BinarySearchFunc(s.runs, r, func(a, b *run) int { return byTime(a.head, b.head) })
	s.runs = slices.Insert(s.runs, i, r)
	return nil
}

// fill appends the oldest flushed sightings, up to the batch's capacity.
func (s *spool) fill(batch []Sighting) (_ []Sighting, err error) {
	for err == nil && len(s.runs) > 0 && len(batch) < cap(batch) {
		r := s.runs[0]
		batch, s.runs = append(batch, r.head), slices.Delete(s.runs, 0, 1)
		err = s.advance(r)
	}
	return batch, err
}
