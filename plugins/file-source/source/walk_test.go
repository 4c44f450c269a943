package source

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// refuse lists directories, but for one, as long as there is an error for it.
// (Root may read all that there are.)
func refuse(dir string, because *atomic.Pointer[syscall.Errno]) readDir {
	return func(path string) ([]fs.DirEntry, error) {
		if err := because.Load(); err != nil && path == dir {
			return nil, &fs.PathError{Op: "open", Path: path, Err: *err}
		}
		return os.ReadDir(path)
	}
}

func because(err syscall.Errno) *atomic.Pointer[syscall.Errno] {
	var p atomic.Pointer[syscall.Errno]
	p.Store(&err)
	return &p
}

// TestClosedDirectory: the others are read, it is named once, and it is read when
// it may be. What was read of it before has not gone when it is closed again.
func TestClosedDirectory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		closed := filepath.Join(dir, "closed")
		put(t, dir, "a.txt", "one\n")
		put(t, dir, "closed/below/b.txt", "two\n")
		put(t, dir, "later.txt", "three\n")
		why := because(syscall.EACCES)
		h := newHost(t)
		h.readDir = refuse(closed, why)
		h.open(dir, `,"pattern":"**/*.txt"`)
		h.await("a.txt", "one")
		h.await("later.txt", "three")
		time.Sleep(time.Second) // a hundred looks
		if said := h.said(); strings.Count(said, "level=ERROR") != 1 || !strings.Contains(said, "directory="+closed) {
			t.Errorf("the log does not name %s once, as an error:\n%s", closed, said)
		}
		why.Store(nil)
		h.await("closed/below/b.txt", "two")
		why.Store(because(syscall.EACCES).Load())
		time.Sleep(time.Second)
		add(t, filepath.Join(closed, "below/b.txt"), "four\n")
		why.Store(nil)
		h.await("closed/below/b.txt", "two", "four")
		if said := h.said(); strings.Contains(said, "no longer there") {
			t.Errorf("a file in a closed directory is said to have gone:\n%s", said)
		}
	})
}
