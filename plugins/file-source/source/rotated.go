package source

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// rotation is a file whose name says that it once was another.
type rotation struct {
	path  string
	label string // the number or date in its name, with the separator before
	seen
}

// mayFollow reports whether r is newer than o by its time or by its name. Neither
// can be trusted alone: a late writer touches an old file, and some programs count up.
func (r rotation) mayFollow(o rotation) bool {
	if r.isDated() && o.isDated() || r.number() >= 0 && o.number() >= 0 {
		return r.mtime.After(o.mtime) || r.isNamedAfter(o)
	}
	return r.mtime.After(o.mtime) || r.path != o.path && r.mtime.Equal(o.mtime)
}

// isNamedAfter reports whether r has a later date than o, or a lower number.
func (r rotation) isNamedAfter(o rotation) bool {
	if r.isDated() && o.isDated() {
		return slices.Compare(r.dateFields(), o.dateFields()) > 0
	}
	return 0 <= r.number() && r.number() < o.number()
}

// dateFields pads all but the first, which may have any precision, so that 2026-01-31.10 sorts after 2026-01-31.9.
func (r rotation) dateFields() []string {
	fields := strings.FieldsFunc(r.label, func(c rune) bool { return c < '0' || c > '9' })
	for i := 1; i < len(fields); i++ {
		fields[i] = fmt.Sprintf("%020s", fields[i])
	}
	return fields
}

func pathsOf(rotations []rotation) (paths []string) {
	for _, r := range rotations {
		paths = append(paths, r.path)
	}
	return paths
}

func (r rotation) isDated() bool { return len(r.label) >= len("-260131") }

// number is the 2 of app.log.2, or -1.
func (r rotation) number() int {
	if n, err := strconv.Atoi(strings.TrimLeft(r.label, ".-")); err == nil && !r.isDated() {
		return n
	}
	return -1
}

// rotationsOf returns a file's rotations, the one written last first. It leaves out
// those that the pattern matches: they are read anyway.
func (r *reader) rotationsOf(name string, dirs lister) (found []rotation) {
	r.pulse.beat()
	path := filepath.Clean(behindLink(name))
	for _, dir := range r.rotationDirs(path) {
		found = slices.Concat(found, dirs.named(dir, filepath.Base(path)), formerTargets(name, path, dir, dirs))
	}
	found = slices.DeleteFunc(found, func(o rotation) bool { return o.path == path || r.root.matches(o.path) })
	slices.SortStableFunc(found, newerFirst)
	return found
}

func newerFirst(a, b rotation) int {
	switch {
	case !a.mtime.Equal(b.mtime):
		return b.mtime.Compare(a.mtime)
	case a.isNamedAfter(b):
		return -1
	case b.isNamedAfter(a):
		return 1
	}
	return 0
}

// recentRotations bounds the rotations of a file that a start asks the sink about.
const recentRotations = 32

// resumeRotated takes up the files that were renamed while twg was not running,
// or before their last lines were durable. It does so for each new name, since a log
// may be created again only long after its rotation.
func (s *scanner) resumeRotated() {
	dirs := newSurvey()
	for _, p := range s.places {
		if p.resumed && !s.isDueForReview(p) {
			continue
		}
		var l *lineage
		s.steadily(p, dirs, func(all []rotation) { l = s.lineageOf(p, all) })
		p.noteReview(l)
		if len(l.past) > 0 {
			s.table.addLineage(l)
		}
	}
	s.warnOfMissed()
}

func (s *scanner) lineageOf(p *place, newestFirst []rotation) *lineage {
	l := &lineage{name: p.name, live: p.file, review: p.resumed}
	asked := 0 // of all rotations, as an empty one may have been the log
	for i, old := range newestFirst {
		if old.size == 0 {
			continue
		}
		a := ancestor{rotation: old}
		if len(l.past) < recentRotations {
			a.file, asked = s.rotatedFile(l, old), i+1
		}
		l.past = append(l.past, a)
	}
	slices.Reverse(l.past)
	s.addOriginals(l, newestFirst[:asked])
	s.keepOpen(l)
	return l
}

// keepOpen pins a lineage's rotations, the newest first: the sink is least likely to have those.
func (s *scanner) keepOpen(l *lineage) {
	for _, a := range slices.Backward(l.past) {
		for _, f := range a.streams() {
			if f.rotatedOf == l {
				s.pins.keepIfSpare(f)
				f.last = !s.mayGrow(a, f)
			}
		}
	}
}

// mayGrow reports whether f can and should be followed until it is quiet, as its writer may
// not have noticed the rotation yet. Nobody writes to a copy.
func (s *scanner) mayGrow(a ancestor, f *file) bool {
	return f.pin != nil && f == a.file && !a.copied && !s.quiet(a.mtime)
}

// rotatedFile is nil for a rotation that cannot be resumed.
func (s *scanner) rotatedFile(l *lineage, old rotation) *file {
	f := s.rotationAs(l.name, old)
	switch {
	case s.pins.follows(l.name, old.seen), s.table.of(f.stream) != nil:
		return &file{stream: f.stream, state: resting, begun: true} // stands for the one that is being read
	case f.stream.Incarnation == "":
		return nil
	}
	f.rotatedOf = l
	return f
}

// rotationAs is a rotation as the file that it was under its log's name.
func (s *scanner) rotationAs(name string, old rotation) *file {
	id := s.stream(name, s.rotatedAs(name, old))
	f := &file{stream: id, state: resting, as: name, path: old.path, seen: old.seen, known: old.seen, since: time.Now(), last: true}
	if s.set.byName() {
		f.copy, f.final = id.Incarnation, s.quiet(old.mtime) // a copy, for all that is known
	}
	return f
}

// rotatedAs is the incarnation that a rotation had under its old name; empty if unknown.
func (s *scanner) rotatedAs(name string, old rotation) string {
	if content.Compressed(old.path) {
		return ""
	}
	in, err := content.Open(old.path, name)
	if err != nil {
		return "" // the settings do not ask for this file, so it is no bad one
	}
	defer in.Close()
	incarnation, _ := s.layout.incarnationOf(in, name, true)
	return incarnation
}
