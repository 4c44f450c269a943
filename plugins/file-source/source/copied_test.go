package source

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// rotatedLog is a.log under logrotate, and every line that was written to it.
type rotatedLog struct {
	t        *testing.T
	h        *host
	dir      string
	old      string // rotated_dir, if relative
	settings string
	lines    []string
	rotated  int
	running  bool
}

// play takes steps by their letters: a line is Written, the log is Renamed or
// Copied and truncated, and twg is started (+) or stopped (-). X replaces the log,
// L is a late line for the oldest rotation, and M a new Mount.
func (l *rotatedLog) play(steps string) {
	for _, step := range steps {
		map[rune]func(){'W': l.write, 'R': l.rename, 'C': l.copyTruncate, '+': l.start, '-': l.stop, 'X': l.replace, 'L': l.writeLate, 'M': l.remount}[step]()
		if l.running {
			l.h.has(l.lines...)
		}
	}
}

func (l *rotatedLog) start() { l.h.open(l.dir, rotatedInto(l.old)+l.settings); l.running = true }
func (l *rotatedLog) stop()  { l.h.close(); l.running = false }

func (l *rotatedLog) rotation(n int) string { return filepath.Join(l.old, fmt.Sprint("a.log.", n)) }

func (l *rotatedLog) write() { l.writeTo("a.log") }

func (l *rotatedLog) writeLate() {
	oldest := l.rotation(l.rotated)
	l.writeTo(oldest)
	touch(l.t, l.dir, oldest, 1<<32)
}

func (l *rotatedLog) writeTo(name string) {
	l.lines = append(l.lines, fmt.Sprint("line-", len(l.lines)))
	add(l.t, filepath.Join(l.dir, name), l.lines[len(l.lines)-1]+"\n")
}

func (l *rotatedLog) replace() {
	nextTick(l.t)
	must(l.t, os.Remove(filepath.Join(l.dir, "a.log")))
	put(l.t, l.dir, "a.log", "")
}

func (l *rotatedLog) rename() {
	l.rotate(func() { move(l.t, l.dir, "a.log", l.rotation(1)) })
}

func (l *rotatedLog) copyTruncate() {
	text, err := os.ReadFile(filepath.Join(l.dir, "a.log"))
	must(l.t, err)
	l.rotate(func() { put(l.t, l.dir, l.rotation(1), string(text)) })
}

func (l *rotatedLog) rotate(keep func()) {
	for i := l.rotated; i > 0; i-- {
		move(l.t, l.dir, l.rotation(i), l.rotation(i+1))
	}
	nextTick(l.t)
	keep()
	l.rotated++
	touch(l.t, l.dir, l.rotation(1), 1<<31+l.rotated) // in order, and not before the log's own time
	put(l.t, l.dir, "a.log", "")
}

// nextTick returns once the file system's clock has moved on.
func nextTick(t *testing.T) {
	dir := t.TempDir()
	now := func() time.Time {
		info, err := os.Stat(put(t, dir, "probe", "x"))
		must(t, errors.Join(err, os.Remove(dir+"/probe")))
		return info.ModTime()
	}
	for first := now(); now().Equal(first); {
		runtime.Gosched()
	}
}

func playRotations(t *testing.T, name, steps string) {
	for where, old := range map[string]string{"beside the log": "", "in rotated_dir": "old"} {
		scene(t, name+" "+where, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "")
			must(t, os.MkdirAll(filepath.Join(dir, old), 0o755))
			l := &rotatedLog{t: t, h: h, dir: dir, old: old}
			if l.play(steps); !contains(steps, "L") {
				h.arrivedInOrder(l.lines[:len(h.arrived)]...) // play has checked that none is missing
			}
			if contains(h.said(), "rotated files are not read") {
				t.Errorf("a warning although nothing is missing:\n%s", h.said())
			}
		})
	}
}

func TestCopiesOfALogAreReadOnce(t *testing.T) {
	for name, steps := range map[string]string{
		"cut while not running":            "W+-WCW+-+",
		"and still empty":                  "W+-WC+W-+",
		"three times":                      "W+-WCWCWCW+-+",
		"and renamed":                      "W+-WCWRW+-+",
		"renamed, then cut while running":  "W+RWCW-+",
		"and renamed while not running":    "W+RWCW-WRW+-+",
		"and renamed empty":                "W+RWCR-W+-+",
		"and a late line":                  "W+RWCW-L+-+",
		"and a late line, and renamed":     "W+RWCW-RWL+-+",
		"cut while running and afterwards": "W+CW-WCW+-+",
	} {
		playRotations(t, name, steps)
	}
}

func TestAnyRotationsGiveEveryLineOnce(t *testing.T) {
	for seed := range uint64(40) {
		rnd, steps := rand.New(rand.NewPCG(seed, 5)), "W+"
		for i := range 12 {
			for range rnd.IntN(3) {
				steps += []string{"W", "WR", "WC", "WC", "R", "C"}[rnd.IntN(6)]
			}
			steps += []string{"-", "+"}[i%2]
		}
		playRotations(t, steps, steps)
	}
}

func TestCopiesOfALogThatHasGoneAreNotReadAgain(t *testing.T) {
	scene(t, "although one was missed", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "")
		(&rotatedLog{t: t, h: h, dir: dir}).play("W+-CWCW+CW-XW+")
	})
}

func TestResetReadsACopyOnce(t *testing.T) {
	for _, mostHeld := range []int{0, 2, 3} {
		scene(t, fmt.Sprint("with room for ", mostHeld), func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "")
			l := &rotatedLog{t: t, h: h, dir: dir}
			l.play("W+CWCW-+-")
			for s := range h.store {
				h.names[s] = sdk.Stream{Cluster: s.Cluster, Topic: s.Topic, Incarnation: s.Incarnation + "~"}
			}
			clear(h.store)
			h.mostHeld = mostHeld
			l.play("+-+-RW+")
		})
	}
}

func TestBothStreamsOfACopyAreAnnouncedTogether(t *testing.T) {
	files := newTable(func(sdk.Stream) bool { return true })
	files.add(&file{stream: sdk.Stream{Incarnation: "log"}, copy: "copy"})
	files.add(&file{stream: sdk.Stream{Incarnation: "copy"}})
	files.add(&file{stream: sdk.Stream{Incarnation: "another"}})
	files.traced(nil)
	if streams, _, err := files.next(t.Context(), 1); err != nil || len(streams) != 2 {
		t.Errorf("with room for one: %v, %v", streams, err)
	}
}

func TestCopyIsFollowedToItsNextName(t *testing.T) {
	scene(t, "just before it is read", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "")
		l := &rotatedLog{t: t, h: h, dir: dir}
		l.play("W+-WCW")
		h.tune = func(s *Source) {
			s.mostPins = 0
			s.openFile = func(path string) (*os.File, error) {
				if filepath.Base(path) == "a.log.1" {
					_ = os.Rename(path, filepath.Join(dir, "a.log.2")) // only the first call finds it
				}
				return os.Open(path)
			}
		}
		l.play("+")
	})
}

func TestCopyThatIsNotWhatWasDelivered(t *testing.T) {
	for name, c := range map[string]struct {
		copies []string // a.log.1 first
		warns  bool
	}{
		"twg had read further":    {[]string{"one\n"}, false},
		"another content":         {[]string{"one\nsix\nlast\n"}, true},
		"a later and shorter one": {[]string{"one\nx\n", "one\ntwo\n"}, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\ntwo\n")
			h.open(dir, logs).has("one", "two")
			h.close()
			for i, text := range c.copies {
				put(t, dir, fmt.Sprint("a.log.", i+1), text)
				touch(t, dir, fmt.Sprint("a.log.", i+1), -i)
			}
			put(t, dir, "a.log", "new\n")
			h.open(dir, logs).has("one", "two", "new")
			if contains(h.said(), "a.log.1") != c.warns {
				t.Errorf("want the copy named: %t\n%s", c.warns, h.said())
			}
		})
	}
}

func TestCutBehindABannerIsNamed(t *testing.T) {
	for name, c := range map[string]struct {
		delivered    string
		reset, warns bool
	}{
		"the sink has the banner":  {"top\nsub\n", false, true},
		"it has nothing yet":       {"top\nsub\n", true, true},
		"it has more than the top": {"top\nsub\nnew\n", false, false},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", c.delivered)
			h.open(dir, logs).has(strings.Fields(c.delivered)...)
			h.close()
			if s := h.lockedStreams("a.log")[0]; c.reset {
				h.names[s] = sdk.Stream{Cluster: s.Cluster, Topic: s.Topic, Incarnation: s.Incarnation + "~"}
				clear(h.store)
			}
			nextTick(t)
			put(t, dir, "a.log.1", "top\nsub\nother lines\n")
			put(t, dir, "a.log", "top\nsub\nnew\n")
			h.open(dir, logs).has("top", "sub", "new")
			if contains(h.said(), "a.log.1") != c.warns {
				t.Errorf("want the copy named: %t\n%s", c.warns, h.said())
			}
		})
	}
}

func TestLogBeginsAgainLikeItsCopy(t *testing.T) {
	scene(t, "while the copy is not durable", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "top\none\n")
		h.open(dir, logs).has("top", "one")
		h.close()
		put(t, dir, "a.log.1", "top\none\nunended")
		path := put(t, dir, "a.log", "")
		h.holding = true
		h.open(dir, logs).has("top", "one", "unended")
		add(t, path, "top\nnew\n")
		h.has(strings.Fields("top one unended top new")...)
	})
}
