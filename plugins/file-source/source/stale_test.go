package source

import (
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// onAServer returns a function that makes all open files useless, as deleting them on a file server does.
func onAServer(h *host) (goStale func()) {
	var opened sync.Map
	h.tune = func(s *Source) {
		s.openFile = func(path string) (*os.File, error) {
			f, err := content.OpenFile(path)
			opened.Store(f, nil)
			return f, err
		}
	}
	return func() { opened.Range(func(f, _ any) bool { f.(*os.File).Close(); return true }) }
}

func TestTheRestOfAStaleFileIsReadFromItsArchive(t *testing.T) {
	scene(t, "at its name", func(t *testing.T, h *host, dir string) {
		goStale := onAServer(h)
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		move(t, dir, "a.log", "gone")
		put(t, dir, "a.log.1.gz", gz(t, "one\nlast\n"))
		put(t, dir, "a.log", "new\n")
		goStale()
		elapse(3 * time.Second)
		if h.has("one", "last", "new"); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
	scene(t, "after its rotation", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		move(t, dir, "a.log", "a.log.1")
		put(t, dir, "a.log", "new\n")
		h.has("one", "new")
		put(t, dir, "a.log.1.gz", gz(t, "one\nlast\n"))
		must(t, os.Remove(put(t, dir, "a.log.1", ""))) // its reader finds it gone
		elapse(3 * time.Second)
		h.has("one", "last", "new")
	})
}

func TestAFileWithTheInodeOfAStaleOneIsKeptOpen(t *testing.T) {
	scene(t, "", func(t *testing.T, h *host, dir string) {
		goStale := onAServer(h)
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		goStale()
		path := put(t, dir, "a.log", "other\n")
		h.has("one", "other")
		add(t, path, "last\n")
		must(t, os.Remove(path))
		h.has("one", "other", "last")
	})
}

func TestAFileThatIsShorterThanItsSizeIsNoFailure(t *testing.T) {
	in, err := content.Open(put(t, t.TempDir(), "a.log", "one\n"), "a.log")
	must(t, err)
	defer in.Close()
	p := pass{reader: &reader{set: &Settings{Follow: true}}}
	must(t, p.tellEnd(in, &turn{}, 100))
}

func TestAFileIsStaleAlthoughItsFirstPageIsCached(t *testing.T) {
	pin, err := os.Open(put(t, t.TempDir(), "a.log", "one\n"))
	must(t, err)
	defer pin.Close()
	if isStale(pin) || !isStale(cachedPages{pin}) {
		t.Errorf("stale: a sound file %t, one that the server has lost %t", isStale(pin), isStale(cachedPages{pin}))
	}
}

// cachedPages is a file that the server has lost, and the mount still reads from memory.
type cachedPages struct{ *os.File }

func (cachedPages) Stat() (os.FileInfo, error) { return nil, syscall.ESTALE }
