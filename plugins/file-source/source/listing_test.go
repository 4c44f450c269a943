package source

import (
	"fmt"
	"os"
	"testing"
	"time"
)

// crowdedDir is a directory whose time only the test moves.
type crowdedDir struct {
	t              *testing.T
	path           string
	mtime          time.Time
	entries, reads int
	cache          *dirCache
}

func newCrowdedDir(t *testing.T, path string, entries int, mtime time.Time) *crowdedDir {
	d := &crowdedDir{t: t, path: path, mtime: mtime}
	d.cache = newDirCache(func(dir string) ([]os.DirEntry, error) {
		d.reads++
		return os.ReadDir(dir)
	})
	for range entries {
		d.add()
	}
	return d
}

func (d *crowdedDir) add() {
	d.entries++
	put(d.t, d.path, fmt.Sprint(d.entries), "")
	must(d.t, os.Chtimes(d.path, time.Time{}, d.mtime))
}

// play: L lists, + adds a file, T moves the file system's clock, . is 100 ms, and X a look.
func (d *crowdedDir) play(steps string) {
	for i, step := range steps {
		switch step {
		case 'L':
			if n := len(d.cache.list(d.path)); n != d.entries {
				d.t.Errorf("%s: %d entries of %d", steps[:i+1], n, d.entries)
			}
		case '+':
			d.add()
		case 'T':
			d.mtime = d.mtime.Add(2 * time.Second)
		case '.':
			elapse(100 * time.Millisecond)
		case 'X':
			d.cache.expire()
		}
	}
}

func TestALargeDirectoryIsReadAgainOnlyIfItMayHaveChanged(t *testing.T) {
	fine, coarse := time.Unix(1000, 1), time.Unix(1000, 0)
	for name, c := range map[string]struct {
		entries int
		mtime   time.Time
		steps   string
		reads   int
	}{
		"unchanged":                     {manyEntries, fine, "L.LLLL", 2},
		"changed":                       {manyEntries, fine, "L.LT+L.LL", 4},
		"changed within a tick":         {manyEntries, fine, "L+L+.LL", 3},
		"changed within a coarse tick":  {manyEntries, coarse, "L.L+L", 3},
		"once for each look":            {manyEntries, fine, "L.LXLLXLL", 4},
		"forgotten after an idle look":  {manyEntries, fine, "L.LXXLL", 4},
		"a small one whose time stands": {3, fine, "L.L+L", 3},
	} {
		scene(t, name, func(t *testing.T, _ *host, dir string) {
			d := newCrowdedDir(t, dir, c.entries, c.mtime)
			if d.play(c.steps); d.reads != c.reads {
				t.Errorf("read %d times, want %d", d.reads, c.reads)
			}
		})
	}
}
