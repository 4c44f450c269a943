package source

import (
	"bytes"
	"os"
	"slices"
	"strings"
	"time"
)

// A log can be cut again before a reader has come to its first cut: the sink takes nothing, or
// rotation is quick. What it held in between lies in copies. Each is read as the stream that
// the log was then, which is also what a start takes it for.

// trail says which copies of a cut log are accounted for.
type trail struct {
	of   *file     // the content that was cut
	from time.Time // older copies are of earlier contents
	last rotation
}

// advance returns the copies among a log's rotations that are new to it, newest first.
func (t *trail) advance(rotations []rotation) []rotation {
	found := slices.DeleteFunc(copiesSince(t.from, rotations), func(c rotation) bool { return !c.mayFollow(t.last) })
	if len(found) > 0 {
		t.from, t.last = found[0].mtime, found[0]
	}
	return slices.DeleteFunc(found, holdsNothing)
}

// trailOf goes on where the file's reader has left off, if it has seen the cut.
func (s *scanner) trailOf(p *place) *trail {
	f := s.table.snapshot(p.file)
	t := trail{of: p.file, from: later(f.known.mtime, p.identified)}
	if f.lastCopy != nil {
		t.last = *f.lastCopy
	}
	return &t
}

func later(a, b time.Time) time.Time {
	if a.Before(b) {
		return b
	}
	return a
}

// followTrails ends a look. The copies are listed after the logs' contents were identified,
// so no cut falls between the two.
func (s *scanner) followTrails() {
	dirs := listings{}
	for _, p := range s.recut {
		files, unread := s.steadyFiles(p, dirs)
		s.takeUp(p, files, unread)
		if p.file != nil {
			p.trail = nil
		}
	}
	s.recut = nil
}

// maxListings bounds the attempts to see a log's copies while rotation renames them.
const maxListings = 5

// steadyFiles advances a log's trail by the copies that two listings agree on.
func (s *scanner) steadyFiles(p *place, dirs listings) (files []*file, unread []string) {
	path, before := s.root.join(p.name), *p.trail
	copies := p.trail.advance(s.rotationsOf(path, dirs))
	for tries := 1; len(copies) > 0; tries++ {
		files, unread = s.filesIn(p, copies)
		again := before
		now := again.advance(s.rotationsOf(path, listings{}))
		if tries == maxListings || slices.EqualFunc(copies, now, rotation.liesWhere) {
			return files, unread
		}
		copies, *p.trail = now, again
	}
	return nil, nil
}

func (r rotation) liesWhere(o rotation) bool { return r.path == o.path && r.inode == o.inode }

// abandonTrail names the copies of a log that has left its name after it was cut.
func (s *scanner) abandonTrail(p *place) {
	if p.trail == nil {
		return
	}
	copies := p.trail.advance(s.rotationsOf(s.root.join(p.name), listings{}))
	if paths := pathsOf(slices.DeleteFunc(copies, func(c rotation) bool { return c.inode == p.seen.inode })); len(paths) > 0 {
		s.log.Warn("a log was cut and then renamed before it was read; once the sink has caught up, restart twg to read its copies, "+
			"and give them names that the pattern matches only if the sink still lacks their lines",
			"file", p.name, "count", len(paths), "rotated", strings.Join(paths[:min(len(paths), recentRotations)], ", "))
	}
}

// holdsNothing reports whether c is an empty log that was compressed.
func holdsNothing(c rotation) bool { return endsAfter(c.path, 0) }

// isBare reports whether c is empty but for its header, and still lies where it was seen.
func (l *layout) isBare(c rotation) bool {
	if c.size >= maxHead || !endsAfter(c.path, l.headLines()-1) {
		return false
	}
	info, err := os.Stat(c.path)
	return err == nil && seenAs(info).sameAs(c.seen)
}

// endsAfter is false if carriage returns may end further lines.
func endsAfter(path string, lines int) bool {
	head, err := headAt(path, lines+1)
	return err == nil && len(head) < maxHead && len(head) == endOfLine(head, lines) &&
		!slices.Contains(bytes.TrimRight(head, "\r\n\x00"), '\r')
}
