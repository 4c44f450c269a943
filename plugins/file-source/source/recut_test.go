package source

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

const unreadWarning = "rotated files are not read"

// stalled is a log of which the sink has a line, and takes no more.
func stalled(t *testing.T, h *host, dir string) *rotatedLog {
	put(t, dir, "a.log", "")
	l := &rotatedLog{t: t, h: h, dir: dir}
	l.play("W+")
	h.grant(0)
	l.running = false
	return l
}

// hasAllInSilence lets the sink go on, and starts twg again to see that it repeats nothing.
func (l *rotatedLog) hasAllInSilence() {
	l.t.Helper()
	l.h.grant(1 << 40)
	l.h.has(l.lines...)
	if !contains(l.h.said(), "go ahead of theirs") {
		l.h.arrivedInOrder(l.lines...)
	}
	if l.play("-+"); contains(l.h.said(), unreadWarning) {
		l.t.Errorf("a warning although nothing is missing:\n%s", l.h.said())
	}
}

func TestEveryCutDuringAStallIsRead(t *testing.T) {
	for _, steps := range []string{"WCWCW", "WCWCWCWCW", "CWCWCW", "WCWC", "WCCWCCW", "WRWCWCWCW"} {
		scene(t, steps, func(t *testing.T, h *host, dir string) {
			l := stalled(t, h, dir)
			l.meanwhile(steps)
			l.hasAllInSilence()
		})
	}
}

func TestEveryCutBetweenTwoLooksIsRead(t *testing.T) {
	for name, rounds := range map[string][]string{
		"of a log with lines":        {"WCWCWCW"},
		"of one that was left empty": {"WC", "WCWCW"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			l := stalled(t, h, dir)
			h.grant(1 << 40)
			for _, steps := range rounds {
				l.play(steps)
				h.has(l.lines...)
			}
			h.arrivedInOrder(l.lines...)
			l.hasAllInSilence()
		})
	}
}

func TestACutInTheMiddleOfALookIsRead(t *testing.T) {
	scene(t, "after the log was identified", func(t *testing.T, h *host, dir string) {
		var l *rotatedLog
		cutAgain := sync.OnceFunc(func() { l.play("CW") })
		h.tune = func(s *Source) {
			s.openFile = func(path string) (*os.File, error) {
				if strings.HasSuffix(path, "z.log") {
					cutAgain()
				}
				return os.Open(path)
			}
		}
		l = stalled(t, h, dir)
		l.meanwhile("WCWCW")
		l.lines = append(l.lines, "z")
		put(t, dir, "z.log", "z\n")
		h.grant(1 << 40)
		elapse(time.Second)
		if h.has(l.lines...); len(l.lines) != 6 || contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestALogDoesNotWaitLongForTheCopiesOfFurtherCuts(t *testing.T) {
	scene(t, "its next copy may be compressed", func(t *testing.T, h *host, dir string) {
		release := stallRotations(h)
		l := stalled(t, h, dir)
		h.grant(1 << 40)
		l.play("CWCW")
		h.has(l.lines[0])
		elapse(cutPatience)
		h.has(l.lines[0], l.lines[2])
		release()
		h.has(l.lines...)
	})
}

func TestAnyCutsAndStallsGiveEveryLineOnce(t *testing.T) {
	for seed := range uint64(40) {
		scene(t, fmt.Sprint("seed ", seed), func(t *testing.T, h *host, dir string) {
			h.limits.FrameRecords = 1
			rnd, l := rand.New(rand.NewPCG(seed, 6)), stalled(t, h, dir)
			for range 8 {
				l.meanwhile([]string{"W", "WC", "WCW", "WCWCW", "CWC", "-+", "-WC+"}[rnd.IntN(7)])
				h.grant([]int64{0, 0, 1, 1 << 40}[rnd.IntN(4)])
				elapse(time.Duration(rnd.IntN(3)) * time.Second)
			}
			l.hasAllInSilence()
		})
	}
}

func TestCopiesThatCannotBeReadAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		copies      []string // a.log.1 first; the oldest has what was delivered
		read, named string
	}{
		"one is compressed":       {[]string{"two\n", gz(t, "six\n"), "one\n"}, "two", "2"},
		"an empty one is":         {[]string{"two\n", gz(t, ""), "one\n"}, "two", ""},
		"two begin alike":         {[]string{"top\nsix\n", "top\nten\n", "two\n", "one\n"}, "two", "12"},
		"one begins like the log": {[]string{"new\nsix\n", "two\n", "one\n"}, "two", "1"},
		"or is all that it has":   {[]string{"two\n", "new\n", "one\n"}, "two", "2"},
		"or like the first":       {[]string{"two\n", "one\n", "one\nsix\n"}, "two", "3"},
		"the first is gone":       {[]string{"six\n", "two\n"}, "two six", ""},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			nextTick(t)
			for i, text := range c.copies {
				copyName := fmt.Sprint("a.log.", i+1)
				if strings.HasPrefix(text, "\x1f") {
					copyName += ".gz"
				}
				put(t, dir, copyName, text)
				touch(t, dir, copyName, 1<<31-i)
			}
			put(t, dir, "a.log", "new\n")
			h.has(strings.Fields("one new " + c.read)...)
			for _, n := range "1234" {
				if got, want := strings.Count(h.said(), "a.log."+string(n)), strings.Count(c.named, string(n)); got != want {
					t.Errorf("copy %c is named %d times, want %d:\n%s", n, got, want, h.said())
				}
			}
		})
	}
}

func TestWhatIsOlderThanACutLogIsNoCopyOfIt(t *testing.T) {
	for name, c := range map[string]struct {
		mtime int
		named bool
	}{
		"a rotation that twg never began": {-3600, false},
		"one that got a late line":        {1 << 32, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log.7", "old\n")
			nextTick(t)
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			before := strings.Count(h.said(), "a.log.7")
			touch(t, dir, "a.log.7", c.mtime)
			put(t, dir, "a.log", "new\n")
			if h.has("one", "new"); strings.Count(h.said(), "a.log.7") > before != c.named {
				t.Errorf("want it named again: %t\n%s", c.named, h.said())
			}
		})
	}
}

func TestOldCopiesStayUnreadWhenALogIsCutBeforeItsFirstTurn(t *testing.T) {
	scene(t, "the only reader has another file", func(t *testing.T, h *host, dir string) {
		put(t, dir, "first.log", "first\n")
		h.grant(0)
		h.open(dir, logs+`,"readers":1`).has()
		put(t, dir, "a.log", "")
		h.has()
		nextTick(t)
		put(t, dir, "a.log.1", "old\n")
		nextTick(t)
		put(t, dir, "a.log", "cut without a copy\n")
		h.has()
		put(t, dir, "a.log", "new\n")
		h.grant(1 << 40)
		h.has("first", "new")
	})
}

func TestALogThatIsCutAndThenRenamedDuringAStall(t *testing.T) {
	scene(t, "is read, and its copies are named", func(t *testing.T, h *host, dir string) {
		l := stalled(t, h, dir)
		l.meanwhile("WCWCWRW")
		h.grant(1 << 40)
		h.has(slices.Delete(slices.Clone(l.lines), 1, 3)...)
		if want := fmt.Sprintf("rotated=\"%[1]s/a.log.2, %[1]s/a.log.3\"", dir); !contains(h.said(), want) || !contains(h.said(), "restart twg") {
			t.Errorf("want %s:\n%s", want, h.said())
		}
		l.play("-+")
	})
}

func TestACopyOfAFurtherCutThatIsNotWhatTheSinkHas(t *testing.T) {
	scene(t, "the log began so once before", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "monday\nold\n")
		h.open(dir, logs).has("monday", "old")
		put(t, dir, "a.log", "sunday\n")
		h.has("monday", "old", "sunday")
		nextTick(t)
		put(t, dir, "a.log.1", "monday\nother\n")
		must(t, os.WriteFile(path, []byte("tuesday\n"), 0o644))
		if h.has("monday", "old", "sunday", "tuesday"); !contains(h.said(), "a.log.1") {
			t.Errorf("it is not named:\n%s", h.said())
		}
	})
}

// compress replaces a rotation by its archive, as logrotate does.
func compress(t *testing.T, dir, name string) {
	text, err := os.ReadFile(dir + "/" + name)
	must(t, err)
	put(t, dir, name+".gz", gz(t, string(text)))
	touch(t, dir, name+".gz", 0)
	must(t, os.Remove(dir+"/"+name))
}

func TestACopyThatIsCompressedBeforeItsTurn(t *testing.T) {
	for name, pins := range map[string]int{"is kept open": 10, "is named": 0} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.tune = func(s *Source) { s.mostPins = pins }
			l := stalled(t, h, dir)
			l.play("CWCWCWCW")
			h.grant(1)
			elapse(2 * time.Second) // an older copy waits for credit, and the newest for that
			compress(t, dir, "a.log.1")
			h.grant(1 << 40)
			if pins == 0 {
				l.lines = slices.Delete(l.lines, 3, 4)
			}
			if h.has(l.lines...); contains(h.said(), "rotated="+dir+"/a.log.1.gz") != (pins == 0) {
				t.Errorf("want it named: %t\n%s", pins == 0, h.said())
			}
			if open := openBelow(dir); open != min(pins, 1) {
				t.Errorf("%d files are open", open)
			}
		})
	}
}

func TestACopyThatWasReadBeyond(t *testing.T) {
	for name, c := range map[string]struct {
		copy, now string
		later     time.Duration
		named     bool
	}{
		"of a busy log":             {"one\n", "new\n", 0, false},
		"of one with a banner":      {"one\n", "one\n", 0, false},
		"may be of a further cut":   {"one\nx\n", "one\n", time.Second, true},
		"is not, if it goes as far": {"one\nsix\n", "one\n", 0, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			info, err := os.Stat(put(t, dir, "a.log", "one\ntwo\n"))
			must(t, err)
			h.open(dir, logs).has("one", "two")
			must(t, os.Chtimes(put(t, dir, "a.log.1", c.copy), time.Time{}, info.ModTime().Add(c.later)))
			put(t, dir, "a.log", c.now)
			if h.has(strings.Fields("one two " + c.now)...); contains(h.said(), "a.log.1") != c.named {
				t.Errorf("want it named: %t\n%s", c.named, h.said())
			}
		})
	}
}

func TestACopyOfALogThatIsYetToBeCutIsNotNamed(t *testing.T) {
	scene(t, "rotation is under way", func(t *testing.T, h *host, dir string) {
		l := stalled(t, h, dir)
		h.grant(1 << 40)
		l.play("CW")
		move(t, dir, "a.log.1", "a.log.2")
		put(t, dir, "a.log.1", "line-1\n")
		touch(t, dir, "a.log.1", 1<<32)
		if h.has(l.lines...); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestCopiesThatAreRenamedAfterTheyWereListed(t *testing.T) {
	dir := t.TempDir()
	info, err := os.Stat(put(t, dir, "a.log", ""))
	must(t, err)
	l := &rotatedLog{t: t, dir: dir}
	l.play("WCWC")
	stale := listings{}
	stale.named(dir, family{log: "a.log"})
	l.play("WC")
	set := &Settings{Path: dir, Pattern: "*.log", Format: "text"}
	s := &scanner{reader: &reader{set: set, root: newRoot(set, os.ReadDir)}, layout: newLayout(set)}
	if files, unread := s.steadyFiles(&place{name: "a.log", seen: seenAs(info), trail: &trail{}}, stale); len(files) != 3 || unread != nil {
		t.Errorf("%d of 3 are read; named: %q", len(files), unread)
	}
}

func TestCopiesBehindABannerAreNamedWhileTwgRuns(t *testing.T) {
	scene(t, "the sink has only the banner", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "banner\n")
		h.open(dir, logs+`,"readers":1`).has("banner")
		h.grant(0)
		put(t, dir, "busy.log", "busy\n")
		h.has("banner")
		l := &rotatedLog{t: t, h: h, dir: dir}
		for range 2 {
			l.meanwhile("W")
			l.copyTruncate()
			l.writeBanner("banner")
			elapse(2 * time.Second)
		}
		h.grant(1 << 40)
		h.has("banner", "busy")
		l.write()
		h.has("banner", "busy", "line-4")
		if want := fmt.Sprintf("rotated=\"%[1]s/a.log.1, %[1]s/a.log.2\"", dir); strings.Count(h.said(), want) != 1 {
			t.Errorf("want %s once:\n%s", want, h.said())
		}
	})
}
