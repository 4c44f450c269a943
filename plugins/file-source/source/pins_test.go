package source

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestFilesBeingWrittenAreKeptOpen(t *testing.T) {
	scene(t, "two of nine", func(t *testing.T, h *host, dir string) {
		for i := range 9 {
			must(t, os.Chtimes(put(t, dir, fmt.Sprint(i, ".log"), "old\n"), time.Unix(1, 0), time.Unix(1, 0)))
		}
		old := slices.Repeat([]string{"old"}, 9)
		h.tune = func(s *Source) { s.mostPins = 2 }
		h.open(dir, logs).has(old...)
		add(t, dir+"/7.log", "one\n")
		h.has(append(old, "one")...)
		add(t, dir+"/7.log", "last\n")
		must(t, os.Remove(dir+"/7.log"))
		add(t, dir+"/8.log", "not kept open\n")
		move(t, dir, "8.log", "8.log.1")
		h.has(append(old, "one", "last", "not kept open")...)
		running := openBelow(dir)
		if h.close(); running != 2 || openBelow(dir) != 0 {
			t.Errorf("%d files were open, and %d stay so", running, openBelow(dir))
		}
	})
}

func TestFilesStayOpenUntilTheReadersHaveEnded(t *testing.T) {
	scene(t, "one is slow to end", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		var opens atomic.Int32
		release := make(chan struct{})
		h.tune = func(s *Source) {
			s.openFile = func(path string) (*os.File, error) {
				if opens.Add(1) > 1 { // the first is the scanner's
					<-release
				}
				return os.Open(path)
			}
		}
		h.open(dir, logs).has()
		go h.close()
		elapse(time.Second)
		closing := openBelow(dir)
		close(release)
		if elapse(time.Second); closing != 1 || openBelow(dir) != 0 {
			t.Errorf("%d files were open for the reader, and %d stay so", closing, openBelow(dir))
		}
	})
}

func TestRotationsFoundAtAStartOutlastTheirCompression(t *testing.T) {
	for how, rotate := range map[string]string{"renamed": "R", "copied": "C"} {
		for name, c := range map[string]struct {
			pins  int
			steps string
		}{
			"one that is being read":      {10, "WWWW" + rotate},
			"one that waits for an older": {10, "WW" + rotate + "WW" + rotate},
			"without room to keep it":     {0, "WWWW" + rotate},
		} {
			scene(t, how+", "+name, func(t *testing.T, h *host, dir string) {
				h.tune = func(s *Source) { s.mostPins, s.quantum = c.pins, 1 }
				l := stalled(t, h, dir)
				l.play("-" + c.steps)
				h.open(dir, logs)
				elapse(2 * time.Second)
				compress(t, dir, "a.log.1")
				h.grant(1 << 40)
				h.has(l.lines...)
				elapse(10 * time.Second) // until they are quiet
				if open := openBelow(dir); open != min(c.pins, 1) || contains(h.said(), "WARN") {
					t.Errorf("%d files are open:\n%s", open, h.said())
				}
			})
		}
	}
}

func TestRotationsLeaveRoomToFollowTheLogs(t *testing.T) {
	for name, stopped := range map[string]bool{"found at a start": true, "between two looks": false} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.tune = func(s *Source) { s.mostPins = 12 }
			l := stalled(t, h, dir)
			others := []string{"b.log", "c.log", "d.log"}
			for _, other := range others {
				put(t, dir, other, "")
				l.writeTo(other)
			}
			if elapse(2 * time.Second); stopped {
				h.close()
			}
			if l.play(strings.Repeat("WR", 12)); stopped {
				h.open(dir, logs)
			}
			elapse(2 * time.Second)
			for _, other := range others {
				l.writeTo(other)
				move(t, dir, other, "../"+other) // only its pin leads there
				put(t, dir, other, "")
				l.writeTo(other)
			}
			elapse(2 * time.Second)
			h.grant(1 << 40)
			h.has(l.lines...)
		})
	}
}

func TestEachNameOfALogHasItsRotationsRead(t *testing.T) {
	for name, stopped := range map[string]bool{"at a start": true, "between two looks": false} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			must(t, os.Symlink(put(t, dir, "a.log", ""), dir+"/current.log"))
			l := &rotatedLog{t: t, h: h, dir: dir}
			l.play("W")
			if h.open(dir, logs).has(slices.Repeat(l.lines, 2)...); stopped {
				h.close()
			}
			if l.play("WRWRW"); stopped {
				h.open(dir, logs)
			}
			h.has(slices.Repeat(l.lines, 2)...)
		})
	}
}
