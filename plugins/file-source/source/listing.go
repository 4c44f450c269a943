package source

import (
	"maps"
	"os"
	"sync"
	"time"
)

// lister returns a directory's entries in the order of their names, and none if it cannot be read.
type lister interface {
	list(dir string) []os.DirEntry
}

// listings are directories as they were when first asked for.
type listings map[string][]os.DirEntry

func (l listings) list(dir string) []os.DirEntry {
	if _, ok := l[dir]; !ok {
		l[dir], _ = os.ReadDir(dir)
	}
	return l[dir]
}

// manyEntries make a listing worth keeping. With fewer, nothing relies on a
// directory's modification time, which not every file system keeps well.
const manyEntries = 256

// dirCache lists directories as they are now, but reads a large one again only if it may
// have changed. Rotation cuts thousands of logs at once, and each has to find its copy.
// Its methods may be called from any goroutine.
type dirCache struct {
	readDir readDir

	mu   sync.Mutex
	dirs map[string]*cachedDir
}

type cachedDir struct {
	seen seen
	// settled is when the file system's clock has surely moved on, so that any change shows.
	settled time.Time
	entries []os.DirEntry // nil unless they were read since then
	used    bool          // since the last expire
}

func newDirCache(read readDir) *dirCache {
	return &dirCache{readDir: read, dirs: map[string]*cachedDir{}}
}

func (c *dirCache) list(dir string) []os.DirEntry {
	c.mu.Lock()
	defer c.mu.Unlock()
	d := c.current(dir)
	if d.used = true; d.entries != nil {
		return d.entries
	}
	settled := !time.Now().Before(d.settled)
	entries, err := c.readDir(dir)
	if settled && err == nil && len(entries) >= manyEntries {
		d.entries = entries
	}
	return entries
}

// current is what is known of dir since it last changed.
func (c *dirCache) current(dir string) *cachedDir {
	info, err := statReadable(dir) // opening it makes NFS ask the server
	if err != nil {
		return &cachedDir{}
	}
	if d, now := c.dirs[dir], seenAs(info); d == nil || !d.seen.sameAs(now) {
		c.dirs[dir] = &cachedDir{seen: now, settled: time.Now().Add(tickOf(now.mtime))}
	}
	return c.dirs[dir]
}

// tickOf covers a step of the clock that gave a file its time. The coarsest count in twos of seconds.
func tickOf(mtime time.Time) time.Duration {
	if mtime.Nanosecond() == 0 {
		return 2*time.Second + sameMoment
	}
	return sameMoment
}

// expire drops all entries, and forgets the directories that are no longer asked for.
func (c *dirCache) expire() {
	c.mu.Lock()
	defer c.mu.Unlock()
	maps.DeleteFunc(c.dirs, func(_ string, d *cachedDir) bool { return !d.used })
	for _, d := range c.dirs {
		d.entries, d.used = nil, false
	}
}
