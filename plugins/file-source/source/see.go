package source

import (
	"maps"
	"path"
	"time"

	"github.com/twg-io/twg/sdk"
)

// see takes one file that was found.
func (s *scanner) see(name string, now seen) error {
	p := s.placeOf(name, now)
	same := p.seen.sameAs(now)
	if !same {
		p.since, p.tries = time.Now(), 0
	}
	if p.file != nil && now.size < p.seen.size {
		s.table.shrunk(p.file, now.size, p.identified)
	}
	p.grew = p.grew || p.file != nil && now.size > p.seen.size
	p.look, p.seen = s.look, now
	switch {
	case p.file == nil && (p.tries == 0 || p.tries < maxTries && s.quiet(p.since)):
		return s.identify(name, p)
	case p.file == nil:
	case s.table.isStray(p.file):
		s.dropIfStale(p) // a file server may have given its inode to the new file
		s.rewritten(p)
		return s.identify(name, p)
	case !same:
		s.repin(p)
		s.tellSize(p.file, now.size) // before the turn that corrects it
		s.table.changedAt(p.file, s.root.join(name), now)
	}
	return nil
}

// placeOf returns the place of a name: a new one if another file has it now.
func (s *scanner) placeOf(name string, now seen) *place {
	old := s.places[name]
	if old != nil && s.set.sameFile(old.seen, now) {
		return old
	}
	p := &place{name: name}
	if old != nil {
		s.vacate(old)
		p.warned, p.resumed, p.unasked, p.reviewed = old.warned, old.resumed, old.unasked, old.reviewed
		p.rotated, p.schemeNamed = old.rotated || old.grew && !s.set.comparesAll(), old.schemeNamed
		s.successions = append(s.successions, succession{old, p, old.seen})
	}
	s.places[name] = p
	return p
}

// rewritten ends the stream of a file that has another content now.
func (s *scanner) rewritten(p *place) {
	p.cut, p.surveyed = sdk.Stream{}, false
	if s.table.snapshot(p.file).cut {
		p.cut = p.file.stream
	}
	p.trail = s.trailOf(p)
	s.table.rewritten(p.file)
	s.left(p.name, p.file)
	p.file = nil
}

// repin keeps a file open that is being written to.
func (s *scanner) repin(p *place) {
	if p.pin != nil || s.pins.most <= 0 {
		return
	}
	if f, err := s.openFile(s.root.join(p.name)); err == nil { // else its reader says why
		s.pins.pin(p, f)
	}
}

// forget takes away the places where no file was seen any more. What lies in a
// directory that may not be read is not known to have gone.
func (s *scanner) forget() {
	maps.DeleteFunc(s.shut, func(_ string, look int) bool { return look != s.look })
	maps.DeleteFunc(s.odd, func(_ string, look int) bool { return look != s.look })
	for name, p := range s.places {
		if p.look == s.look || s.isShut(path.Dir(name)) {
			continue
		}
		s.vacate(p)
	}
}

// isShut reports whether a directory, or one above it, may not be read.
func (s *scanner) isShut(dir string) bool {
	for ; dir != "."; dir = path.Dir(dir) {
		if _, shut := s.shut[dir]; shut {
			return true
		}
	}
	return false
}
