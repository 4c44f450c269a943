package source

import (
	"io"
	"os"
	"slices"
)

// A file server does not keep a deleted file for those who have it open. If rotation has
// compressed it, its rest is read from the archive, as at a start.

// dropIfStale closes a pin that cannot be read any more.
func (s *scanner) dropIfStale(p *place) {
	if p.pin != nil && p.file != nil && isStale(p.pin) {
		s.pins.unpin(p)
		s.stale = append(s.stale, p.file)
	}
}

type statReader interface {
	io.ReaderAt
	Stat() (os.FileInfo, error)
}

// isStale asks twice, since either answer may come from the mount's cache.
func isStale(pin statReader) bool {
	_, statErr := pin.Stat()
	_, err := pin.ReadAt(make([]byte, 1), 0)
	return statErr != nil || err != nil && err != io.EOF
}

// reviewStale has a log's rotations resumed again once the host has given up the
// stream of its stale file: until then, no archive can continue that.
func (s *scanner) reviewStale() {
	s.stale = slices.DeleteFunc(s.stale, func(f *file) bool {
		if s.table.of(f.stream) == f {
			return false
		}
		if p := s.places[f.as]; p != nil {
			p.resumed = false
		}
		return true
	})
}
