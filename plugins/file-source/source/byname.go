package source

import (
	"crypto/sha256"
	"encoding/binary"
	"os"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// sshfs and its kind number files anew at each mount. With identity = "name", a name stands
// in for the inode: a replaced file counts as overwritten, and a renamed log as its copy.

func (s *Settings) byName() bool { return s.Identity == "name" }

// sameFile reports whether two sightings at one name are of one file.
func (s *Settings) sameFile(a, b seen) bool { return s.byName() || a.inode == b.inode }

// originOf is that of a file which is read under name. Sinks store it.
func (s *Settings) originOf(f *os.File, name string) (origin, error) {
	if !s.byName() {
		return originOf(f)
	}
	sum := sha256.Sum256([]byte(name))
	return origin{inode: binary.BigEndian.Uint64(sum[:])}, nil
}

// findByContent looks among a log's rotations for the one that continues f.
func (s *scanner) findByContent(f *file) (path string, now seen, ok bool) {
	all := s.rotationsOf(s.root.join(f.as), s.listed)
	for _, c := range all[:min(len(all), recentRotations)] {
		if !content.Compressed(c.path) && s.holds(c.path, f) && fits(c.path, s.table.snapshot(f).witness) {
			s.table.locked(func() { f.cut, f.shrankAfter = false, time.Time{} }) // what shrank was its successor
			return c.path, c.seen, true
		}
	}
	return "", seen{}, false
}

// formerContent is the stream that a log was when it held c; nil if c cannot be resumed.
func (s *scanner) formerContent(log string, c rotation) *file {
	if f := s.rotationAs(log, c); f.stream.Incarnation != "" {
		return f
	}
	return nil
}

// isDueForReview has a log's rotations resumed again once they should be quiet. They are
// not kept open, and a mount's cache may have hidden them or their last lines. With any
// identity, so it is if the sink could not be asked.
func (s *scanner) isDueForReview(p *place) bool {
	return (p.unasked || s.set.byName() && p.reviewed.Sub(p.renewed) < s.set.QuietAfter) && s.quiet(p.reviewed)
}

// noteReview asks for another one if the rotations have grown.
func (p *place) noteReview(l *lineage) {
	before := p.rotatedBytes
	p.resumed, p.unasked, p.reviewed, p.rotatedBytes = true, false, time.Now(), 0
	for _, a := range l.past {
		p.rotatedBytes += a.size
	}
	if p.rotatedBytes != before {
		p.renewed = p.reviewed
	}
}

// isTakenUp reports whether a copy on a log's trail is read already, as a renamed file.
func (s *scanner) isTakenUp(t *trail, c *file) bool {
	isCopy := func(f *file) bool { return f != nil && f.stream == c.stream && f.path == c.path }
	return s.set.byName() && (isCopy(t.of) || isCopy(s.table.of(c.stream)))
}
