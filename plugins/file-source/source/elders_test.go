package source

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

func (h *host) arrivedInOrder(want ...string) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Equal(h.arrived, want) {
		h.t.Errorf("the lines came as %.12q", h.arrived)
	}
}

func (h *host) grant(credit int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.credit = credit
	h.notify()
}

func TestALogKeepsItsOrderBehindASlowSink(t *testing.T) {
	for name, pins := range map[string]int{"kept open": 10, "found by name": 0} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.limits.FrameRecords, h.tune = 1, func(s *Source) { s.mostPins = pins }
			path, lines := put(t, dir, "a.log", "first\n"), []string{"first"}
			h.open(dir, logs).has(lines...)
			h.grant(0)
			for generation := range 3 {
				for i := range 50 {
					lines = append(lines, fmt.Sprint(generation, "-", i))
				}
				add(t, path, strings.Join(lines[len(lines)-50:], "\n")+"\n")
				elapse(2 * time.Second)
				move(t, dir, "a.log", fmt.Sprint("a.log-2026010", generation))
				put(t, dir, "a.log", "")
			}
			elapse(2 * time.Second)
			h.grant(1 << 40)
			h.has(lines...)
			h.arrivedInOrder(lines...)
		})
	}
}

// backlog leaves a.log with a delivered line, and returns it without credit for more.
func backlog(t *testing.T, h *host, dir string) *rotatedLog {
	put(t, dir, "a.log", "")
	l := &rotatedLog{t: t, h: h, dir: dir}
	l.play("W+-")
	h.limits.FrameRecords = 1
	h.grant(0)
	return l
}

// meanwhile takes steps like play, while the sink takes nothing.
func (l *rotatedLog) meanwhile(steps string) {
	for _, step := range steps {
		if l.running = false; step == '+' {
			l.start()
		} else {
			l.play(string(step))
		}
		elapse(2 * time.Second)
	}
}

func TestRotationsKeepTheirOrderWhenTheyAreRenamedAgain(t *testing.T) {
	scene(t, "before their turn", func(t *testing.T, h *host, dir string) {
		l := backlog(t, h, dir)
		l.meanwhile("WRWRWRW+RW")
		h.grant(1 << 40)
		h.has(l.lines...)
		h.arrivedInOrder(l.lines...)
	})
}

func TestNothingOvertakesARotationThatHalts(t *testing.T) {
	scene(t, "a line is too long", func(t *testing.T, h *host, dir string) {
		l := backlog(t, h, dir)
		add(t, dir+"/a.log", strings.Repeat("x", 2000)+"\n")
		l.play("RW")
		h.limits.MaxRecordBytes = 1000
		h.grant(1 << 40)
		l.start()
		h.haltsWith("max_record_bytes")
		elapse(time.Minute)
		h.arrivedInOrder(l.lines[0])
	})
}

func TestTroubleWithAnotherFileLeavesALogItsOrder(t *testing.T) {
	scene(t, "at the start", func(t *testing.T, h *host, dir string) {
		l := backlog(t, h, dir)
		l.play("WRW")
		put(t, dir, "busy.log", "")
		put(t, dir, "plain.log", "plain\n")
		until := time.Now().Add(time.Minute)
		h.tune = func(s *Source) {
			s.openFile = func(path string) (*os.File, error) {
				if strings.HasSuffix(path, "busy.log") && time.Now().Before(until) {
					return nil, &os.PathError{Op: "open", Path: path, Err: syscall.EBUSY}
				}
				return os.Open(path)
			}
		}
		h.grant(1 << 40)
		l.start()
		elapse(2 * time.Minute)
		h.arrivedInOrder(l.lines[0], "plain", l.lines[1], l.lines[2])
	})
}

func TestLinesWrittenBesideTheNewFileDoNotKeepItWaiting(t *testing.T) {
	scene(t, "a writer stays with the rotated file", func(t *testing.T, h *host, dir string) {
		l := backlog(t, h, dir)
		l.meanwhile("+WRW")
		add(t, dir+"/a.log.1", strings.Repeat("late\n", 1000))
		elapse(2 * time.Second)
		for range 100 {
			h.grant(1)
			elapse(time.Second)
		}
		// Which of two readers gets the credit is the scheduler's choice.
		hadItsTurn := slices.Index(h.arrived, l.lines[2]) >= 2 || h.wantCredit.Load() == 2
		if !hadItsTurn || h.arrived[1] != l.lines[1] {
			t.Errorf("the lines came as %q", h.arrived)
		}
	})
}

func TestALogWaitsForRoomForItsRotationUnlessManyDo(t *testing.T) {
	const most = 4
	for logs, want := range map[int]int{2: -1, 3: 0} {
		files := newTable(func(sdk.Stream) bool { return true })
		for i := range most {
			f := &file{as: fmt.Sprint(i), state: started, stream: sdk.Stream{Incarnation: "new"}}
			if files.held[f] = struct{}{}; i < logs {
				files.outlived(&file{as: f.as, state: waiting})
				files.offer(f)
			}
		}
		files.traced(nil)
		if got := files.due(most); got != want {
			t.Errorf("%d logs wait: file %d is due, want %d", logs, got, want)
		}
	}
}

func TestLogsThatFillTheHostDoNotWaitForTheirRotations(t *testing.T) {
	scene(t, "three logs, room for two", func(t *testing.T, h *host, dir string) {
		h.mostHeld = 2
		var lines []string
		for _, generation := range []string{"old", "new"} {
			for _, name := range []string{"a", "b", "c"} {
				lines = append(lines, name+generation)
				put(t, dir, name+".log", name+generation+"\n")
			}
			h.open(dir, logs)
			elapse(time.Minute)
			h.has(lines...)
			h.close()
			for _, name := range []string{"a", "b", "c"} {
				lines = append(lines, name+generation+"-rest")
				add(t, dir+"/"+name+".log", name+generation+"-rest\n")
				move(t, dir, name+".log", name+".log.1")
			}
		}
	})
}

func TestFinishedEldersAreForgotten(t *testing.T) {
	scene(t, "renamed", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		move(t, dir, "a.log", "a.log.1")
		elapse(time.Minute)
		files := h.reader.(*reader).table
		files.locked(func() {
			if len(files.elders) > 0 {
				t.Errorf("%d names are remembered", len(files.elders))
			}
		})
	})
}
