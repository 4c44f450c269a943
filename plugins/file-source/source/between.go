package source

import (
	"slices"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// A log that is rotated by size can be renamed twice between two looks. The file that had
// its name in between is read as the stream that a start would take it for.

// succession is a name at which a look has found another file than the last look.
type succession struct {
	old, next *place
	was       seen // how old looked when it last had the name
}

// bridge takes up the files that came and went since the last look. It runs once the
// files that have left are elders, so these come after them.
func (s *scanner) bridge() {
	dirs := newSurvey()
	for _, n := range s.successions {
		n.next.heads = slices.Concat(n.old.heads, n.next.heads)
		n.next.heads.trim()
		if !n.old.resumed || n.old.trail != nil {
			continue // its lineage or its trail has them
		}
		var files []*file
		var unread []string
		s.steadily(n.next, dirs, func(all []rotation) { files, unread = s.between(n, all) })
		s.warnOfUnread(n.old.name, append(unread, s.takeUpBetween(n, files)...))
	}
	s.successions = nil
}

// between returns what may have been the log, oldest first. Unless the old file is found
// to be renamed, the others may as well be copies of files that were read.
func (s *scanner) between(n succession, newestFirst []rotation) (files []*file, unread []string) {
	unseen := s.unseen(n, newestFirst)
	if len(unseen) == 0 {
		return nil, nil
	}
	old := s.renamedTo(n, newestFirst)
	for _, c := range slices.Backward(unseen) {
		if !s.cameBetween(n, c, old) || s.isArchiveOfNext(n, c) || s.layout.isBare(c) {
			continue
		}
		switch f := s.fileBetween(n, c); {
		case s.knows(n, f):
		case old != nil && f.stream.Incarnation != "":
			s.pins.keepIfSpare(f)
			files = append(files, f)
		default:
			unread = append(unread, c.path)
		}
	}
	return files, unread
}

// fileBetween has no incarnation if c cannot be read, or is an archive of a file that may have been.
func (s *scanner) fileBetween(n succession, c rotation) *file {
	if content.Compressed(c.path) {
		if f := s.archiveAs(n.old.name, c); f != nil && !n.next.heads.has(f.stream) {
			return f
		}
	}
	return s.rotationAs(n.old.name, c)
}

// cameBetween goes by the time where the name says nothing, or counts up. It includes the
// old file, which may have had no line yet. An archive's time may be that of its compression.
func (s *scanner) cameBetween(n succession, c rotation, old *rotation) bool {
	switch {
	case old != nil && (c.isNamedAfter(*old) || c.path == old.path && !content.Compressed(c.path)):
		return true
	case c.mtime.Before(s.beganBefore.Add(-sameMoment)):
		return false // it lay there at the last look
	case old == nil:
		return !s.beginsAsOld(n, c)
	}
	return c.mayFollow(*old) && (content.Compressed(old.path) || !content.Compressed(c.path) || s.isNewArchive(n, c, *old))
}

// isNewArchive tells c from an earlier rotation that has only now been compressed, as by delaycompress.
func (s *scanner) isNewArchive(n succession, c, old rotation) bool {
	if old.isNamedAfter(c) || slices.Contains(n.old.plain, c.label) {
		return false
	}
	f := s.archiveAs(n.old.name, c)
	return f == nil || !n.next.heads.has(f.stream)
}

// unseen are the rotations that may have been written since the last look, and are not followed.
func (s *scanner) unseen(n succession, rotations []rotation) []rotation {
	return slices.DeleteFunc(withoutArchives(slices.Clone(rotations)), func(c rotation) bool {
		return c.size == 0 || c.mtime.Before(n.was.mtime) || s.pins.follows(n.old.name, c.seen)
	})
}

// renamedTo finds the old file, or else its archive, or returns nil.
func (s *scanner) renamedTo(n succession, newestFirst []rotation) *rotation {
	for _, c := range newestFirst {
		if c.inode == n.was.inode && (n.old.file == nil || s.beginsAsOld(n, c)) {
			return &c
		}
	}
	return s.archiveOf(n, newestFirst)
}

// archiveOf prefers the first that is no older than the file: with a banner, all begin alike.
func (s *scanner) archiveOf(n succession, newestFirst []rotation) (found *rotation) {
	for _, c := range newestFirst {
		if found != nil && c.mtime.Before(n.old.seen.mtime) {
			break
		}
		if content.Compressed(c.path) && s.beginsAsOld(n, c) {
			found = &c
		}
	}
	return found
}

// isArchiveOfNext reports whether the next file, too, was rotated during this look.
func (s *scanner) isArchiveOfNext(n succession, c rotation) bool {
	return n.next.file != nil && content.Compressed(c.path) && s.layout.beginsAs(c.path, n.next.file.stream) && !s.beginsAsOld(n, c)
}

func (s *scanner) beginsAsOld(n succession, c rotation) bool {
	return n.old.file != nil && s.layout.beginsAs(c.path, n.old.file.stream)
}

func (s *scanner) knows(n succession, f *file) bool {
	return n.old.file != nil && n.old.file.stream == f.stream || s.table.of(f.stream) != nil
}

// takeUpBetween returns the files that it leaves unread, as they may be copies of each other.
func (s *scanner) takeUpBetween(n succession, files []*file) (unread []string) {
	heads := countHeads(append([]*file{n.old.file, n.next.file}, files...))
	for _, f := range files {
		if heads[headOf(f.stream)] > 1 {
			unread = append(unread, f.path)
			continue
		}
		n.next.heads.note(f.stream)
		f.last = f.pin == nil || f.archived != nil // else it is followed until it is quiet
		s.log.Info("a log was rotated more than once between two polls; the file in between is read", "file", f.as, "now", f.path)
		s.table.addElder(f)
	}
	return unread
}
