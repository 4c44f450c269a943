package source

import (
	"io"
	"os"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// vacate takes away a place whose file has left it. A pinned file is followed
// until it is quiet: its writer may not have noticed the rotation yet.
func (s *scanner) vacate(p *place) {
	delete(s.places, p.name)
	s.troubles.over(p)
	s.dropIfStale(p)
	switch {
	case p.file == nil:
	case p.file.path == s.root.join(p.name) && s.wasRewritten(p):
		s.rewritten(p) // what its pin holds now is adopted
	case p.file.path != s.root.join(p.name), p.pin == nil:
		s.pins.unpin(p)
		s.left(p.name, p.file)
	}
	s.abandonTrail(p)
	if p.pin == nil {
		return
	}
	p.since = time.Now()
	s.pins.depart(p)
	if p.file != nil {
		s.log.Info("a file was renamed or deleted; it is read to its end", "file", p.name)
		s.table.departed(p.file, p.pin, p.seen)
	}
}

func (s *scanner) wasRewritten(p *place) bool {
	if p.pin == nil {
		return s.table.snapshot(p.file).lastCopy != nil
	}
	return s.pinnedAs(p, true) != p.file.stream.Incarnation
}

// pinnedAs is the incarnation of a pinned file; empty if it has none.
func (s *scanner) pinnedAs(p *place, complete bool) string {
	in, err := content.Borrow(p.pin, p.name)
	if err != nil {
		return ""
	}
	defer in.Close()
	incarnation, _ := s.layout.incarnationOf(in, p.name, complete)
	return incarnation
}

// followDeparted looks at the files that have left their names, and closes those
// that are done.
func (s *scanner) followDeparted() {
	if len(s.pins.departed) == 0 {
		return
	}
	placed := map[[2]uint64]bool{}
	for _, p := range s.places {
		placed[[2]uint64{p.seen.device, p.seen.inode}] = true
	}
	s.pins.departed = slices.DeleteFunc(s.pins.departed, func(p *place) bool {
		if !s.follow(p, placed[[2]uint64{p.seen.device, p.seen.inode}]) {
			s.pins.unpin(p)
		}
		return p.pin == nil
	})
}

// follow reports whether a departed file is still needed. It is until all of it
// is durable: the host may ask again. placed: it is read under a new name too.
func (s *scanner) follow(p *place, placed bool) bool {
	changed := p.restat()
	if next := s.places[p.name]; placed && next != nil {
		next.rotated = false
	}
	if p.file == nil {
		return !placed && s.adopt(p)
	}
	switch f := s.table.snapshot(p.file); {
	case f.pin != p.pin || s.table.of(f.stream) != p.file:
		return f.turn != nil || s.asking && f.rotatedOf != nil
	case f.gone:
	case f.strayed && s.outgrewHead(p, &f):
		s.table.lose(p.file)
		p.file = nil // it is adopted
	case f.strayed:
		s.table.rewritten(p.file)
		s.lose(p.name, p.file)
		s.stale = append(s.stale, p.file)
	case f.last:
	case changed && !placed:
		if next := s.places[p.name]; next != nil && next.file != nil {
			s.table.grewBeside(p.file, next.file)
		}
		s.table.departed(p.file, p.pin, p.seen)
	case placed || s.quiet(p.since):
		s.table.lastTurn(p.file, p.seen, !placed)
	}
	return true
}

// outgrewHead reports whether f was identified by an unfinished first line, which has been continued.
func (s *scanner) outgrewHead(p *place, f *file) bool {
	head, _, err := readHead(io.NewSectionReader(p.pin, 0, maxHead), s.layout.headLines())
	return err == nil && f.copy == "" && f.known.size < int64(len(head)) && hashOf(head[:f.known.size]) == headOf(f.stream)
}

// restat reports whether a pinned file has changed.
func (p *place) restat() bool {
	info, err := p.pin.Stat()
	if err != nil || seenAs(info).sameAs(p.seen) {
		return false
	}
	p.seen, p.since = seenAs(info), time.Now()
	return true
}

// adopt gives a stream to a file that left before its first line was seen. It
// reports whether the file is still needed.
func (s *scanner) adopt(p *place) bool {
	quiet := s.quiet(p.since)
	id := s.stream(p.name, s.pinnedAs(p, quiet))
	switch {
	case id.Incarnation == "":
		return !quiet
	case s.table.of(id) != nil:
		return false
	}
	s.add(p, id, p.pin)
	return true
}

// departed says that a file is read through its pin, and how it looks now.
func (t *table) departed(f *file, pin *os.File, s seen) {
	t.locked(func() {
		if f.state != resting || f.seen.size != s.size || f.strayed {
			t.offer(f)
		}
		f.pin, f.seen, f.since, f.strayed = pin, s, time.Now(), false
		t.outlived(f)
	})
}

// lastTurn lets a departed file be read once more; then its stream ends.
func (t *table) lastTurn(f *file, s seen, final bool) {
	t.locked(func() {
		f.seen, f.last, f.final = s, true, final
		if f.state == resting && f.next == s.size {
			t.forget(f)
			return
		}
		t.offer(f)
	})
}
