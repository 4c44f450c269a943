package source

import (
	"slices"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// takeUp has a log's copies read, and names those that cannot be resumed or told apart.
func (s *scanner) takeUp(p *place, files []*file, unread []string) {
	files = slices.DeleteFunc(files, func(f *file) bool { return s.isTakenUp(p.trail, f) })
	heads := countHeads(append(files, p.trail.of))
	for _, f := range files {
		if heads[headOf(f.stream)] > 1 || s.table.of(f.stream) != nil {
			unread = append(unread, f.path)
			continue
		}
		s.pins.keepRotation(f)
		s.table.addElder(f)
		s.table.limitWait(f.as, cutPatience)
	}
	s.warnOfUnread(p.name, unread)
}

// countHeads counts files by their first lines. It passes over nil.
func countHeads(files []*file) map[string]int {
	heads := map[string]int{}
	for _, f := range files {
		if f != nil {
			heads[headOf(f.stream)]++
		}
	}
	return heads
}

// filesIn returns the contents that a log had before the one that is identified, oldest first.
func (s *scanner) filesIn(p *place, newestFirst []rotation) (files []*file, unread []string) {
	for _, c := range slices.Backward(s.beforeItsContent(p, newestFirst)) {
		if f := s.fileIn(p, c); f != nil {
			files = append(files, f)
		} else {
			unread = append(unread, c.path)
		}
	}
	return files, unread
}

// beforeItsContent leaves out the copies made since a log was identified. Those cuts
// leave a trail of their own, or are yet to come.
func (s *scanner) beforeItsContent(p *place, newestFirst []rotation) []rotation {
	i := slices.IndexFunc(newestFirst, func(c rotation) bool { return p.file != nil && s.layout.beginsAs(c.path, p.file.stream) })
	path := s.root.join(p.name)
	if i == 0 && beginsWith(path, newestFirst[0]) || i >= 0 && !s.holds(path, p.file) {
		return newestFirst[i+1:]
	}
	return newestFirst
}

// beginsWith reports whether the file at path has what c ends with, at the same position.
func beginsWith(path string, c rotation) bool {
	in, err := content.Open(c.path, c.path)
	if err != nil {
		return false
	}
	defer in.Close()
	end, err := in.Witness(c.size)
	return err == nil && !in.Compressed() && fits(path, end)
}

// fileIn is nil unless c is a plain file that was made after the log, and so never was the log.
func (s *scanner) fileIn(p *place, c rotation) *file {
	if s.set.byName() {
		return s.formerContent(p.name, c)
	}
	log, logErr := originAt(s.root.join(p.name))
	own, ownErr := originAt(c.path)
	asItself := s.stream(p.name, s.rotatedAs(p.name, c))
	unmoved := logErr == nil && ownErr == nil && log.inode == p.seen.inode && asItself.Incarnation == own.incarnation(headOf(asItself)) && own.inode == c.inode
	if !unmoved || own.born <= log.born {
		return nil
	}
	return restOf(s.stream(p.name, log.incarnation(headOf(asItself))), p.name, c, asItself.Incarnation)
}
