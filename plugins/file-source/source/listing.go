package source

import (
	"os"
	"slices"
	"sync"
	"time"
)

// lister finds the files of a directory that have a log's name, and none if it cannot be read.
type lister interface {
	named(dir string, f family) []rotation
}

// listings are directories as they were when first asked for.
type listings map[string]*directory

type directory struct {
	entries      func() []os.DirEntry
	rotationDirs []string
}

func (l listings) at(dir string) *directory {
	if l[dir] == nil {
		l[dir] = &directory{entries: sync.OnceValue(func() []os.DirEntry {
			entries, _ := os.ReadDir(dir)
			return entries
		})}
	}
	return l[dir]
}

func (l listings) of(dir string) []os.DirEntry { return l.at(dir).entries() }

func (l listings) named(dir string, f family) []rotation {
	found, _ := f.among(l.of(dir), dir)
	return found
}

// Rotation cuts thousands of logs at once, and each has to find its copy. A copy is made
// before its cut, so any listing will do that began after the cut was seen. A directory's
// own time is no guide: rotation keeps moving it, and some file systems never do.

// sighting is how the scanner saw a file, and a moment after that. It is zero if unknown.
type sighting struct {
	seen
	at time.Time
}

// dirCache keeps the readers' listings until the next look. Safe for concurrent use.
type dirCache struct {
	readDir readDir
	// off is set with rotated_dir: a copy that moves there could be in neither of two listings.
	off  bool
	kept sync.Map // of listing, by directory
}

func newDirCache(set *Settings, read readDir) *dirCache {
	return &dirCache{readDir: read, off: set.RotatedDir != ""}
}

type listing struct {
	began   time.Time
	entries []os.DirEntry
}

func (c *dirCache) expire() { c.kept.Clear() }

// named reads dir as it is now.
func (c *dirCache) named(dir string, f family) []rotation {
	began := time.Now()
	entries, err := c.readDir(dir)
	if err == nil && !c.off {
		c.kept.Store(dir, listing{began, entries})
	}
	found, _ := f.among(entries, dir)
	return found
}

// upTo returns a lister that has the copies of all cuts before a sighting of their log.
func (c *dirCache) upTo(log sighting) lister {
	if log.at.IsZero() {
		return c
	}
	return recall{c, log}
}

// upToNow returns a lister that has the copies of all cuts so far.
func (c *dirCache) upToNow(path string, log sighting) lister {
	if info, err := os.Stat(path); err != nil || !seenAs(info).sameAs(log.seen) {
		return c
	}
	return c.upTo(log)
}

// recall uses a kept listing, unless it is too old or rotation has gone on since.
type recall struct {
	cache *dirCache
	log   sighting
}

func (r recall) named(dir string, f family) []rotation {
	kept, _ := r.cache.kept.Load(dir)
	if l, ok := kept.(listing); ok && l.began.After(r.log.at) {
		if found, all := f.among(l.entries, dir); all && !slices.ContainsFunc(found, r.isLaterCopy) {
			return found
		}
	}
	return r.cache.named(dir, f)
}

// isLaterCopy allows for cp -p, which gives a copy its log's time.
func (r recall) isLaterCopy(c rotation) bool {
	asSighted := c.mtime.Equal(r.log.mtime) && c.size == r.log.size
	return c.inode != r.log.inode && (asSighted || c.mtime.After(r.log.mtime))
}

func (p *pass) rotationsNow(tn *turn) []rotation {
	return p.rotationsOf(tn.path, p.dirs.upToNow(tn.path, tn.sighted))
}

// rotationsAtCut may lack the copies of further cuts, which are left to the trail.
func (p *pass) rotationsAtCut(tn *turn) []rotation {
	if tn.cut {
		return p.rotationsOf(tn.path, p.dirs.upTo(tn.sighted))
	}
	return p.rotationsNow(tn)
}
