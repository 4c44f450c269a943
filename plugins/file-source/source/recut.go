package source

import (
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// A log can be cut again before a reader has come to its first cut: the sink takes nothing, or
// rotation is quick. What it held in between lies in copies. Each is read as the stream that
// the log was then, which is also what a start takes it for.

// trail says which copies of a cut log are accounted for.
type trail struct {
	head string    // of the content that was cut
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
	t := trail{head: headOf(f.stream), from: f.known.mtime}
	if f.lastCopy != nil {
		t.last = *f.lastCopy
	}
	if t.from.Before(p.identified) {
		t.from = p.identified
	}
	return &t
}

// followTrails ends a look. The copies are listed after the logs' contents were identified,
// so no cut falls between the two.
func (s *scanner) followTrails() {
	dirs := listings{}
	for _, p := range s.recut {
		s.takeUp(p, p.trail.advance(s.rotationsOf(s.root.join(p.name), dirs)))
		if p.file != nil {
			p.trail = nil
		}
	}
	s.recut = nil
}

// takeUp has a log's copies read, and names those that cannot be resumed or told apart.
func (s *scanner) takeUp(p *place, newestFirst []rotation) {
	files, unread := s.filesIn(p, newestFirst)
	heads := map[string]int{p.trail.head: 1}
	for _, f := range files {
		heads[headOf(f.stream)]++
	}
	for _, f := range files {
		if heads[headOf(f.stream)] > 1 || !s.table.addCopy(f) {
			unread = append(unread, f.path)
		}
	}
	s.warnOfUnread(p.name, unread)
}

// filesIn returns the contents that a log had before the one that is identified, oldest first.
func (s *scanner) filesIn(p *place, newestFirst []rotation) (files []*file, unread []string) {
	for _, c := range slices.Backward(newestFirst) {
		switch f := s.fileIn(p, c); {
		case f == nil:
			unread = append(unread, c.path)
		case p.file != nil && f.stream == p.file.stream && !s.holds(s.root.join(p.name), p.file):
			return files, unread // it was cut once more just now, which leaves a trail of its own
		default:
			files = append(files, f)
		}
	}
	return files, unread
}

// fileIn is nil unless c is a plain file that was made after the log, and so never was the log.
func (s *scanner) fileIn(p *place, c rotation) *file {
	log, logErr := originAt(s.root.join(p.name))
	own, ownErr := originAt(c.path)
	asItself := s.stream(p.name, s.rotatedAs(p.name, c))
	unmoved := logErr == nil && ownErr == nil && log.inode == p.seen.inode && asItself.Incarnation == own.incarnation(headOf(asItself)) && own.inode == c.inode
	if !unmoved || own.born <= log.born {
		return nil
	}
	return restOf(s.stream(p.name, log.incarnation(headOf(asItself))), p.name, c, asItself.Incarnation)
}

// addCopy has a copy read before its log; false: another file is read as its stream.
func (t *table) addCopy(f *file) (added bool) {
	t.locked(func() {
		if added = t.streams[f.stream] == nil; added {
			t.streams[f.stream] = f
			t.outlived(f)
			t.wait(f)
			t.limitWait(f.as, cutPatience)
		}
	})
	return added
}

// abandonTrail names the copies of a log that has left its name after it was cut.
func (s *scanner) abandonTrail(p *place) {
	if p.trail != nil {
		copies := p.trail.advance(s.rotationsOf(s.root.join(p.name), listings{}))
		s.warnOfUnread(p.name, pathsOf(slices.DeleteFunc(copies, func(c rotation) bool { return c.inode == p.seen.inode })))
	}
}

// holdsNothing reports whether c is an empty log that was compressed.
func holdsNothing(c rotation) bool {
	in, err := content.Open(c.path, c.path)
	if err != nil {
		return false
	}
	defer in.Close()
	head, _, err := readHead(in, 1)
	return err == nil && len(head) == 0
}
