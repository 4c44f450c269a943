package source

import (
	"os"
	"slices"
	"time"
)

// Rotation renames a log's files one by one. A listing made meanwhile may lack one, or
// have it twice, and a name may lead to another file by the time it is opened.

// survey has two listings of each directory, which all its logs share.
type survey struct{ first, second listings }

func newSurvey() survey { return survey{listings{}, listings{}} }

const (
	// maxSurveys bounds the attempts to see a log's rotations at rest.
	maxSurveys = 12
	// surveyPause, times the attempts so far, lets a rotation end.
	surveyPause = 2 * time.Millisecond
)

// steadily passes the rotations before the file at p to use, and does so again if they
// have moved meanwhile. Only the pins of the last call are kept.
func (s *scanner) steadily(p *place, dirs survey, use func(newestFirst []rotation)) {
	path, pinned := s.root.join(p.name), len(s.pins.departed)
	for tries := 1; ; tries++ {
		all := s.rotationsOf(path, dirs.first)
		older := s.olderThan(p, all)
		p.plain = plainLabels(older)
		use(older)
		if len(all) == 0 || lieAlike(all, s.rotationsOf(path, dirs.second)) {
			return
		}
		if tries == maxSurveys {
			s.log.Warn("a log is rotated too fast to be listed, so rotated files may be left unread; let it grow larger, or keep fewer", "file", p.name)
			return
		}
		s.pins.dropAfter(pinned)
		time.Sleep(time.Duration(tries-1) * surveyPause)
		clear(dirs.first)
		clear(dirs.second)
	}
}

// olderThan leaves the file at p, if it was renamed just now, and its successors to the next look.
func (s *scanner) olderThan(p *place, newestFirst []rotation) []rotation {
	own := slices.IndexFunc(newestFirst, func(r rotation) bool { return r.inode == p.seen.inode })
	if own < 0 {
		return newestFirst
	}
	if info, err := os.Stat(s.root.join(p.name)); err == nil && seenAs(info).inode == p.seen.inode { // a hard link
		return slices.Concat(newestFirst[:own], newestFirst[own+1:])
	}
	return newestFirst[own+1:]
}

// lieAlike ignores the order, which changes with every line that a rotation still gets.
func lieAlike(a, b []rotation) bool {
	inodes := make(map[string]uint64, len(a))
	for _, r := range a {
		inodes[r.path] = r.inode
	}
	return len(a) == len(b) && !slices.ContainsFunc(b, func(r rotation) bool { return inodes[r.path] != r.inode })
}
