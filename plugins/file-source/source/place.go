package source

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"
	"unicode/utf8"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// identify finds out which file lies at a place.
func (s *scanner) identify(name string, p *place) error {
	p.tries, p.identified, p.renewed = p.tries+1, p.seen.mtime, time.Now()
	if p.trail != nil {
		s.recut = append(s.recut, p)
	}
	path, named := s.root.join(name), p.held.cr
	incarnation, err := s.incarnation(path, name, p)
	if err != nil {
		err = notReadable(path, 0, err)
	}
	switch err = s.bear(p, err); {
	case errors.Is(err, errLater):
		p.tries, s.unfinished = 0, true
		return nil
	case errors.Is(err, fs.ErrNotExist):
		p.tries = 0
		return nil
	case err == nil && incarnation == "":
		if p.held.bytes > 0 && !(named && p.held.cr) {
			s.heldBack(path, p.held)
		}
		return nil
	case err != nil:
		p.tries = maxTries
		return s.badPlace(path, err)
	}
	id := s.stream(name, incarnation)
	if f := s.table.of(id); f != nil {
		s.moved(path, p, f)
		return nil
	}
	s.added = append(s.added, name)
	s.add(p, id, nil)
	return nil
}

// add makes the file of a place a new stream.
func (s *scanner) add(p *place, id sdk.Stream, pin *os.File) {
	p.file = &file{
		stream: id, as: p.name, path: s.root.join(p.name), seen: p.seen, since: p.since,
		known: seen{inode: p.seen.inode, size: p.seen.size}, pin: pin, cut: p.cut == id,
	}
	s.noteHead(p)
	s.takeBack()
	s.table.add(p.file)
}

// maxTries: once when it looks new, once when nobody is taken to write to it
// any more.
const maxTries = 2

func (s *scanner) incarnation(path, name string, p *place) (string, error) {
	p.held = held{}
	if !utf8.ValidString(name) {
		return "", &damage{path: path, err: errors.New("its name is not UTF-8")}
	}
	f, err := s.openFile(path)
	if err != nil {
		return "", err
	}
	defer s.pins.pin(p, f)
	if info, err := f.Stat(); err == nil && s.set.Follow && !s.set.sameFile(seenAs(info), p.seen) {
		return "", fs.ErrNotExist // it was replaced just now: the next look sees that
	}
	in, err := content.Borrow(f, name)
	if err != nil {
		return "", err
	}
	defer in.Close()
	if err := s.refuseRepeat(name, in); err != nil {
		return "", &damage{path: path, err: err}
	}
	complete := s.quiet(p.since) && (!s.set.Follow || s.set.LastLine == "deliver" || in.Compressed())
	incarnation, err := s.layout.incarnationOf(in, name, complete)
	if err == nil && incarnation == "" && s.waitsForEnd(in) {
		p.held = s.heldOf(in, p.seen.size)
	}
	return incarnation, err
}

// badPlace says that a file cannot be read at all.
func (s *scanner) badPlace(path string, err error) error {
	if _, bad := errors.AsType[*damage](err); !bad {
		return err
	}
	if s.set.OnBadFile == "skip" {
		s.log.Error("a file is left out; it is tried again when it changes", "file", path, "error", err)
		return nil
	}
	return fatal(err)
}

// stream is a file's stream.
func (r *reader) stream(name, incarnation string) sdk.Stream {
	topic := r.set.Topic
	if topic == "" {
		topic = filepath.ToSlash(name)
	}
	return sdk.Stream{Cluster: r.set.Cluster, Topic: topic, Incarnation: incarnation}
}

// moved: a file that is known lies at another place now, or is there again.
// One that is at both places (a link) stays where it was.
func (s *scanner) moved(path string, p *place, f *file) {
	if f.path != path && !s.table.isGone(f) {
		if info, err := os.Stat(f.path); err == nil && seenAs(info).inode == p.seen.inode {
			p.tries = maxTries
			return
		}
	}
	p.file = f
	s.table.changedAt(f, path, p.seen)
}

// left: a file is no longer at the place where it was. If it was only renamed,
// it is read to its end where it is now.
func (s *scanner) left(name string, f *file) {
	if f.path != s.root.join(name) {
		return // that is known
	}
	s.seek(name, f)
}

// seek finds a file under another name, or gives it up.
func (s *scanner) seek(name string, f *file) (unread bool) {
	if path, now, ok := s.find(f); ok {
		s.table.elsewhere(f, path, now)
		s.log.Info("a file was renamed; it is read to its end", "file", name, "now", path)
		return false
	}
	return s.lose(name, f)
}

// lose gives a file up, and says what was not read of it.
func (s *scanner) lose(name string, f *file) (unread bool) {
	next := s.table.lose(f)
	if f.archived != nil {
		s.log.Warn("a compressed rotation was taken away before it was read to its end", "file", name, "rotated", f.path, "position", next)
		return true
	}
	if left := f.seen.size - next; left > 0 && !content.Compressed(f.as) {
		s.log.Warn("a file was taken away, replaced or cut before it was read to its end", "file", name, "position", next, "bytes_not_read", left)
		return true
	}
	s.log.Info("a file is no longer there, or is another one now", "file", name, "position", next)
	return false
}

// find looks for a file under another name, wherever rotation may have put it.
func (s *scanner) find(f *file) (path string, now seen, ok bool) {
	if s.set.byName() {
		return s.findByContent(f)
	}
	if info, err := os.Stat(f.path); err == nil && seenAs(info).inode == f.seen.inode {
		return "", seen{}, false // it was cut, not renamed
	}
	for _, dir := range s.rotationDirs(f.path, s.listed) {
		if path, now, ok = s.findIn(dir, f); ok {
			break
		}
	}
	return path, now, ok
}

func (s *scanner) findIn(dir string, f *file) (path string, now seen, ok bool) {
	if s.inodes[dir] == nil {
		s.inodes[dir] = inodesOf(dir)
	}
	path, ok = s.inodes[dir][f.seen.inode]
	if !ok || path == behindLink(f.path) {
		return "", seen{}, false
	}
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() {
		return "", seen{}, false
	}
	now = seenAs(info)
	return path, now, now.inode == f.seen.inode && s.holds(path, f)
}

// holds reports whether a file is the one at path, and not one that was made
// since and was given its inode.
func (s *scanner) holds(path string, f *file) bool {
	in, err := content.Open(path, f.as)
	if err != nil {
		return !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, content.ErrForeign) // who reads it says what is wrong
	}
	defer in.Close()
	incarnation, err := s.layout.incarnationOf(in, f.as, true)
	if errors.Is(err, content.ErrCorrupt) || errors.Is(err, content.ErrCut) {
		return false // it is compressed with something else, or not
	}
	return err != nil || incarnation == cmp.Or(f.copy, f.stream.Incarnation)
}

// inodesOf are the regular files of a directory.
func inodesOf(dir string) map[uint64]string {
	out := map[uint64]string{}
	entries, _ := os.ReadDir(dir) // if it cannot be read, nothing is found there
	for _, e := range entries {
		if info, err := e.Info(); err == nil && info.Mode().IsRegular() {
			out[seenAs(info).inode] = filepath.Join(dir, e.Name())
		}
	}
	return out
}
