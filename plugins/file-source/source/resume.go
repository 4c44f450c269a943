package source

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// recentRotations bounds the rotations of a file that a start asks the sink about.
const recentRotations = 32

// resumeRotated takes up the files that were renamed while twg was not running,
// or before their last lines were durable. It does so for each new name, since a log
// may be created again only long after its rotation.
func (s *scanner) resumeRotated(ctx context.Context) {
	var due []*place
	var withArchives []*lineage
	s.reviewStale()
	dirs := newSurvey()
	for _, p := range s.places {
		if !p.resumed || s.isDueForReview(p) {
			due, withArchives = append(due, p), append(withArchives, s.resume(p, dirs)...)
		}
	}
	if withArchives = append(withArchives, s.seriesLineages(due, dirs.first)...); len(withArchives) > 0 {
		s.resumeArchives(ctx, withArchives)
	}
	s.warnOfMissed()
}

// resume takes up a log's lineage, or returns it if the sink must be asked first.
func (s *scanner) resume(p *place, dirs survey) []*lineage {
	var l *lineage
	s.steadily(p, dirs, func(all []rotation) { l = s.lineageOf(p, all) })
	p.noteReview(l)
	p.heads.note(l.heads()...)
	if slices.ContainsFunc(l.past, ancestor.isArchive) {
		return []*lineage{l}
	}
	if len(l.past) > 0 {
		s.table.addLineage(l)
	}
	return nil
}

func (s *scanner) lineageOf(p *place, newestFirst []rotation) *lineage {
	l := &lineage{name: p.name, live: p.file, review: p.resumed && !p.unasked}
	asked := 0 // of all rotations, as an empty one may have been the log
	for i, old := range newestFirst {
		if old.size == 0 {
			continue
		}
		a := ancestor{rotation: old}
		if len(l.past) < recentRotations {
			a, asked = s.ancestorIn(l, old), i+1
		}
		l.past = append(l.past, a)
	}
	slices.Reverse(l.past)
	s.addOriginals(l, newestFirst[:asked])
	s.keepOpen(l)
	return l
}

func (s *scanner) ancestorIn(l *lineage, old rotation) ancestor {
	if content.Compressed(old.path) {
		return newAncestor(old, nil, s.archiveAs(l.name, old))
	}
	return newAncestor(old, s.rotatedFile(l, old), nil)
}

func newAncestor(old rotation, plain, archive *file) ancestor {
	own, _ := originAt(old.path)
	a := ancestor{rotation: old, file: plain, archive: archive, born: own.born}
	if f := cmp.Or(plain, archive); f != nil {
		a.head = byHead(f.stream)
	}
	return a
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
		return standIn(f.stream)
	case f.stream.Incarnation == "":
		return nil
	}
	f.rotatedOf = l
	return f
}

// standIn is a rotation that is being read, or has been.
func standIn(s sdk.Stream) *file { return &file{stream: s, state: resting, begun: true} }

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
