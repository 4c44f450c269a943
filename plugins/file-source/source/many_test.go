package source

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// TestManyFiles: the host carries a bounded number of streams at a time, files
// that are read are few, and a host that ends when it has caught up does not
// end before the last file.
func TestManyFiles(t *testing.T) {
	dir := t.TempDir()
	const files = 300
	for i := range files {
		put(t, dir, fmt.Sprintf("%02d/%05d", i%20, i), fmt.Sprintf("file %d\n", i))
	}
	h := newHost(t)
	h.mostHeld = 50
	h.open(dir, `,"pattern":"**"`)
	h.until("catching up", h.caughtUp)
	h.mu.Lock()
	rows := 0
	for _, k := range h.store {
		rows += len(k.rows)
	}
	most := h.most
	h.mu.Unlock()
	if rows != files {
		t.Errorf("the host had caught up with %d of %d records", rows, files)
	}
	if most > 50 {
		t.Errorf("%d streams at a time", most)
	}
	// A file that the host has forgotten is announced again when it grows.
	add(t, dir+"/00/00000", "more\n")
	h.await("00/00000", "file 0", "more")
}

// TestNothingDurable: while nothing becomes durable no stream is given up; the host
// is told about no more than it can carry, and goes on when something is.
func TestNothingDurable(t *testing.T) {
	dir := t.TempDir()
	const files = 300
	for i := range files {
		put(t, dir, fmt.Sprintf("%05d", i), "x\n")
	}
	h := newHost(t)
	h.holding, h.mostHeld = true, 50
	h.open(dir, "")
	h.until("as many streams as it carries, all read but one", func() bool {
		read := 0
		for _, r := range h.runs {
			if r.next > 0 {
				read++
			}
		}
		return len(h.runs) >= 50 && read >= 49
	})
	h.mu.Lock()
	if len(h.runs) > 50 || h.caughtUp() {
		t.Errorf("%d streams; caught up: %t", len(h.runs), h.caughtUp())
	}
	h.holding = false
	h.mu.Unlock()
	h.commitAll()
	h.until("all files", func() bool { return len(h.store) == files })
}

// numbered writes files of one line, and returns the lines.
func numbered(t *testing.T, dir string, files int) (lines []string) {
	for i := range files {
		lines = append(lines, fmt.Sprint(i))
		put(t, dir, fmt.Sprint(i, ".log"), fmt.Sprintln(i))
	}
	return lines
}

func TestMoreFilesThanFitDoNotWaitForASinkThatSealsLate(t *testing.T) {
	scene(t, "a revoke makes it seal", func(t *testing.T, h *host, dir string) {
		want := numbered(t, dir, 100)
		h.holding, h.sealed, h.mostHeld = true, map[sdk.Stream]int64{}, 10
		h.open(dir, logs)
		elapse(time.Second)
		h.has(want...)
		if h.seals > 15 {
			t.Errorf("sealed %d times for ten times the files that fit", h.seals)
		}
	})
}

// rotatedMany leaves files that were rotated with a line unread, and returns all lines.
func rotatedMany(t *testing.T, h *host, dir string) []string {
	want := numbered(t, dir, 30)
	h.open(dir, logs).has(want...)
	h.close()
	for i := range 30 {
		log := fmt.Sprint(i, ".log")
		want = append(want, "last"+log, "new"+log)
		add(t, dir+"/"+log, "last"+log+"\n")
		move(t, dir, log, log+".1")
		put(t, dir, log, "new"+log+"\n")
	}
	h.holding, h.mostHeld = true, 10
	return want
}

func TestRotatedFilesDoNotWaitForASinkThatSealsLate(t *testing.T) {
	scene(t, "although their streams have ended", func(t *testing.T, h *host, dir string) {
		want := rotatedMany(t, h, dir)
		h.sealed = map[sdk.Stream]int64{}
		h.open(dir, logs).has(want...)
		for i := range 30 {
			if log := fmt.Sprint(i, ".log"); slices.Index(h.arrived, "last"+log) > slices.Index(h.arrived, "new"+log) {
				t.Errorf("%s went ahead of its rotation", log)
			}
		}
	})
}

func TestFilesThatCannotBeReadDoNotKeepOthersWaiting(t *testing.T) {
	scene(t, "for longer than flushAfter", func(t *testing.T, h *host, dir string) {
		want := numbered(t, dir, 15)
		opened := sync.Map{}
		h.tune = func(s *Source) {
			s.openFile = func(path string) (*os.File, error) {
				if _, again := opened.LoadOrStore(path, true); again && filepath.Base(path) < "10" {
					return nil, &os.PathError{Op: "open", Path: path, Err: syscall.EBUSY}
				}
				return os.Open(path)
			}
		}
		h.holding, h.sealed, h.mostHeld = true, map[sdk.Stream]int64{}, 10
		h.open(dir, logs+`,"poll_interval":"1h"`)
		elapse(flushAfter)
		h.has(want[2:]...)
	})
}

func TestEndedStreamGivenUpBeforeItWasDurableIsAnnouncedAgain(t *testing.T) {
	files := newTable(func(sdk.Stream) bool { return true })
	files.release(&file{state: announced, leaving: true, ended: true, next: 5})
	if len(files.waiting) != 1 {
		t.Error("it was forgotten")
	}
}

func TestAFileThatWasGivenUpIsOnNoShortlist(t *testing.T) {
	files, f := newTable(nil), &file{state: started, ended: true}
	files.shortlist(f)
	listed := len(files.durable) + len(files.done)
	if files.release(f); listed != 2 || len(files.durable)+len(files.done) > 0 {
		t.Errorf("on %d lists, and then on %v and %v", listed, files.durable, files.done)
	}
}

func TestBusyFilesMakeTheSinkSealRarely(t *testing.T) {
	scene(t, "although they are more than fit", func(t *testing.T, h *host, dir string) {
		want := numbered(t, dir, 15)
		h.holding, h.sealed, h.mostHeld = true, map[sdk.Stream]int64{}, 10
		h.open(dir, logs)
		for second := range 60 {
			elapse(time.Second)
			for i := range 15 {
				want = append(want, fmt.Sprint(i, "-", second))
				add(t, fmt.Sprint(dir, "/", i, ".log"), want[len(want)-1]+"\n")
			}
		}
		elapse(2 * flushAfter)
		h.has(want...)
		if h.seals > 9 {
			t.Errorf("sealed %d times in 80 s", h.seals)
		}
	})
}

func TestFilesGivenUpBeforeTheyWereDurableAreReadAgain(t *testing.T) {
	scene(t, "after a long outage", func(t *testing.T, h *host, dir string) {
		want := numbered(t, dir, 30)
		h.holding, h.mostHeld = true, 10
		h.open(dir, logs+`,"poll_interval":"1h"`)
		elapse(giveUpTime - time.Minute)
		h.mu.Lock()
		if len(h.announcements) != 1 {
			t.Errorf("announced during the outage: %v", h.announcements)
		}
		h.mu.Unlock()
		elapse(2 * time.Minute)
		h.mu.Lock()
		h.holding = false
		h.mu.Unlock()
		h.commitAll()
		h.has(want...)
	})
}

func TestFilesOfOneLookAreAnnouncedTogether(t *testing.T) {
	scene(t, "although it is slow", func(t *testing.T, h *host, dir string) {
		var want []string
		for i := range announceAtOnce + 10 {
			want = append(want, fmt.Sprint(i))
			put(t, dir, fmt.Sprintf("%d/%d.log", i%10, i), fmt.Sprintln(i))
		}
		h.readDir = func(dir string) ([]os.DirEntry, error) {
			synctest.Wait()
			return os.ReadDir(dir)
		}
		h.open(dir, `,"pattern":"**","follow":false`)
		h.until("catching up", h.caughtUp)
		h.has(want...)
		if !slices.Equal(h.announcements, []int{announceAtOnce, 10}) {
			t.Errorf("announced %v", h.announcements)
		}
	})
}

// TestTooManyFiles names the limit.
func TestTooManyFiles(t *testing.T) {
	dir := t.TempDir()
	for i := range 11 {
		put(t, dir, fmt.Sprint(i), "x\n")
	}
	h := newHost(t).open(dir, `,"max_files":10`)
	if err := h.awaitFailure(); err == nil || !contains(err.Error(), "max_files = 10") {
		t.Errorf("%v", err)
	}
}

// TestNoDirectory is told with its name, and may come later.
func TestNoDirectory(t *testing.T) {
	dir := t.TempDir() + "/nowhere"
	h := newHost(t).open(dir, "")
	if err := h.awaitFailure(); !contains(err.Error(), dir) {
		t.Errorf("%v", err)
	}
	h.close()
	if err := os.Mkdir(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	put(t, dir, "a", "x\n")
	h.open(dir, "")
	h.await("a", "x")
}

// TestOneFile: the path may be a file's, whatever its name.
func TestOneFile(t *testing.T) {
	path := put(t, t.TempDir(), "odd [name]*.log", "x\n")
	newHost(t).open(path, "").await("odd [name]*.log", "x")
}
