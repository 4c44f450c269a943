package source

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

// countedReads lists directories, which takes some of the virtual time.
func countedReads(n *atomic.Int64, takes time.Duration) readDir {
	return func(dir string) ([]os.DirEntry, error) {
		n.Add(1)
		<-time.After(takes)
		return os.ReadDir(dir)
	}
}

// listedLog is a log that waits for its turn while others list its directory.
type listedLog struct {
	rotatedLog
	pass  *pass
	turn  turn
	reads atomic.Int64
}

func newListedLog(t *testing.T, dir string) *listedLog {
	l := &listedLog{rotatedLog: rotatedLog{t: t, dir: dir}, turn: turn{path: put(t, dir, "a.log", "")}}
	set := &Settings{Path: dir, Pattern: "*.log"}
	l.pass = &pass{reader: &reader{set: set, root: newRoot(set, os.ReadDir), dirs: newDirCache(set, countedReads(&l.reads, time.Microsecond))}}
	return l
}

func (l *listedLog) steps(steps string) {
	for _, step := range steps {
		l.step(step)
	}
}

// step adds to those of a rotatedLog: the scanner sees it (s) or sees it cut (c), another
// log lists the directory (l), a look begins (x), the copy is compressed (z), and its turn
// is taken just as it is seen to shrink (!). P is C with cp -p.
func (l *listedLog) step(step rune) {
	switch elapse(time.Millisecond); step {
	case 's', 'c':
		info, err := os.Stat(l.turn.path)
		must(l.t, err)
		l.turn.sighted, l.turn.cut = sighting{seenAs(info), time.Now()}, step == 'c'
	case 'l':
		l.pass.dirs.named(l.dir, family{log: "b.log"})
	case 'x':
		l.pass.dirs.expire()
	case '!':
		f := &file{sighted: l.turn.sighted, next: 1}
		newTable(nil).shrunk(f, 0, time.Time{})
		l.turn.sighted, l.turn.cut = f.sighted, f.cut
	case 'P':
		l.play("C")
		touch(l.t, l.dir, "a.log.1", 1<<31+l.rotated-1)
	case 'z':
		move(l.t, l.dir, "a.log.1", "a.log.1.gz")
	case 'W', 'C':
		l.play(string(step))
		touch(l.t, l.dir, "a.log", 1<<31+l.rotated) // the time that its copy was given
	}
	touch(l.t, l.dir, ".", 1000) // as where directories have no time
}

func TestAListingIsSharedOnlyIfItHasTheCopy(t *testing.T) {
	for name, c := range map[string]struct {
		steps string
		reads int64
	}{
		"listed after the cut was seen":    {"WCcl", 1},
		"written to since":                 {"WCclW", 1},
		"grown again before it was seen":   {"WCWWsl", 1},
		"listed before the cut":            {"WlCc", 2},
		"cut while it waited for its turn": {"WslC", 2},
		"never seen to change":             {"WlC", 2},
		"cut again":                        {"WCclWC", 2},
		"cut again, keeping the time":      {"WWCWclP", 2},
		"listed before this look":          {"WCclx", 2},
		"taken just as it shrank":          {"WslC!", 2},
		"compressed since":                 {"WCclz", 2},
	} {
		scene(t, name, func(t *testing.T, _ *host, dir string) {
			l := newListedLog(t, dir)
			l.steps(c.steps)
			got, want := pathsOf(l.pass.rotationsAtCut(&l.turn)), pathsOf(l.pass.rotationsOf(l.turn.path, listings{}))
			if !slices.Equal(got, want) || len(got) != l.rotated || l.reads.Load() != c.reads {
				t.Errorf("%q after %d listings, want %q after %d", got, l.reads.Load(), want, c.reads)
			}
		})
	}
}

func TestAListingThatMayLackTheCopyIsNotShared(t *testing.T) {
	for name, c := range map[string]struct {
		before, during, rotatedDir string
		err                        error
	}{
		"it failed":                 {before: "WCc", err: os.ErrPermission},
		"the log was cut meanwhile": {before: "W", during: "CcW"},
		"the copy was elsewhere":    {before: "WCc", rotatedDir: "old"},
	} {
		scene(t, name, func(t *testing.T, _ *host, dir string) {
			l := newListedLog(t, dir)
			l.pass.dirs = newDirCache(&Settings{RotatedDir: c.rotatedDir}, func(string) ([]os.DirEntry, error) {
				l.steps(c.during)
				return nil, c.err
			})
			l.steps(c.before + "l")
			l.pass.dirs.readDir = os.ReadDir
			if got := l.pass.rotationsAtCut(&l.turn); len(got) != 1 {
				t.Errorf("found %q, want the copy", pathsOf(got))
			}
		})
	}
}

func TestLogsThatAreCutTogetherShareListings(t *testing.T) {
	const n = 200
	for name, banner := range map[string][]string{"plain": nil, "with a banner": {"banner"}} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			var reads atomic.Int64
			h.readDir = countedReads(&reads, time.Microsecond)
			lines := newLogs(t, dir, n, append(banner, "the first")...)
			h.open(dir, logs).has(lines...)
			lines = append(lines, addToLogs(t, dir, n, "last")...)
			for i := range n {
				cutLog(t, dir, i)
			}
			reads.Store(0)
			h.has(append(lines, addToLogs(t, dir, n, append(banner, "new")...)...)...)
			if reads.Load() > n/2 {
				t.Errorf("%d listings for %d logs", reads.Load(), n)
			}
		})
	}
}

func addToLogs(t *testing.T, dir string, n int, lines ...string) (all []string) {
	for i := range n {
		for _, line := range lines {
			add(t, filepath.Join(dir, fmt.Sprint(i, ".log")), line+"\n")
		}
		all = append(all, lines...)
	}
	return all
}

func newLogs(t *testing.T, dir string, n int, lines ...string) []string {
	for i := range n {
		put(t, dir, fmt.Sprint(i, ".log"), "")
	}
	return addToLogs(t, dir, n, lines...)
}

func cutLog(t *testing.T, dir string, i int) {
	text, err := os.ReadFile(filepath.Join(dir, fmt.Sprint(i, ".log")))
	must(t, err)
	put(t, dir, fmt.Sprint(i, ".log.1"), string(text))
	put(t, dir, fmt.Sprint(i, ".log"), "")
}

func TestASlowRotationDoesNotKeepTheScannerBusy(t *testing.T) {
	const n, listing = 100, 20 * time.Millisecond
	scene(t, "each look finds another cut", func(t *testing.T, h *host, dir string) {
		var reads atomic.Int64
		h.readDir = countedReads(&reads, listing)
		lines := newLogs(t, dir, n, "first")
		h.open(dir, logs+`,"readers":1`).has(lines...)
		reads.Store(0)
		for i := range n {
			add(t, filepath.Join(dir, fmt.Sprint(i, ".log")), "last\n")
			cutLog(t, dir, i)
			lines = append(lines, "last")
			elapse(2 * listing)
		}
		if h.has(lines...); reads.Load() > n {
			t.Errorf("%d listings for %d logs", reads.Load(), n)
		}
	})
}

func TestACopyThatMovesAfterAnotherLogsListingIsRead(t *testing.T) {
	for name, c := range map[string]struct{ old, from, to string }{
		"into rotated_dir":      {"old", "1.log.1", "old/1.log.1"},
		"from a temporary name": {"", "tmp", "1.log.1"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			must(t, os.Mkdir(filepath.Join(dir, "old"), 0o755))
			lines := newLogs(t, dir, 2, "banner", "a long first line")
			var cut atomic.Bool
			h.tune = func(s *Source) {
				s.openFile = func(path string) (*os.File, error) {
					<-time.After(time.Millisecond) // the look ends before the first log lists
					if filepath.Base(path) == "1.log" && cut.Swap(false) {
						move(t, dir, c.from, c.to)
					}
					return os.Open(path)
				}
			}
			h.open(dir, rotatedInto(c.old)+`,"readers":1`).has(lines...)
			lines = append(lines, addToLogs(t, dir, 2, "last")...)
			cutLog(t, dir, 0)
			cutLog(t, dir, 1)
			move(t, dir, "1.log.1", c.from)
			cut.Store(true)
			h.has(append(lines, addToLogs(t, dir, 2, "banner", "new")...)...)
		})
	}
}
