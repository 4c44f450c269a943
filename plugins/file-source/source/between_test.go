package source

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// followed is a log of which the sink has a line. No look falls between the steps of its play.
func followed(t *testing.T, h *host, dir string) *rotatedLog {
	l := stalled(t, h, dir)
	h.grant(1 << 40)
	nextTick(t)
	return l
}

func TestEveryRenameBetweenTwoLooksIsRead(t *testing.T) {
	for how, pins := range map[string]int{"kept open": 20, "found by name": 0} {
		for _, rounds := range []string{"WRWRW", "RWR", "RWRWRWRW", "WRRWRRW", "WRWRW WRWRW", "R RWRW", "WC W WRWRW"} {
			scene(t, how+": "+rounds, func(t *testing.T, h *host, dir string) {
				h.tune = func(s *Source) { s.mostPins = pins }
				l := followed(t, h, dir)
				for steps := range strings.FieldsSeq(rounds) {
					l.play(steps)
					h.has(l.lines...)
				}
				l.hasAllInSilence()
			})
		}
	}
}

func TestWhatLiesBesideAReplacedLog(t *testing.T) {
	for name, c := range map[string]struct {
		// first is where the log went, and other what came beside it.
		first, other, text, want string
		warns                    bool
	}{
		"a numbered rotation":      {"a.log.2", "a.log.1", "middle\n", "middle", false},
		"a dated one":              {"a.log-20260130", "a.log-20260131", "middle\n", "middle", false},
		"one that counts up":       {"a.log.5", "a.log.6", "middle\n", "middle", false},
		"the first is compressed":  {"a.log.2.gz", "a.log.1", "middle\n", "middle", false},
		"the first is gone":        {"elsewhere", "a.log.1", "middle\n", "", true},
		"the other is compressed":  {"a.log.2.gz", "a.log.1.gz", gz(t, "middle\n"), "middle", false},
		"compressed, counting up":  {"a.log.1.gz", "a.log.2.gz", gz(t, "middle\n"), "middle", false},
		"gone, and compressed":     {"elsewhere", "a.log.1.gz", gz(t, "middle\n"), "", true},
		"the first's copy":         {"a.log.1", "a.log.old", "one\n", "", true},
		"the new log's copy":       {"a.log.1", "a.log.old", "new\n", "", true},
		"the new log's archive":    {"a.log.2", "a.log.1.gz", gz(t, "new\n"), "", false},
		"renamecopy":               {"a.log.1.tmp", "a.log.1", "one\n", "", false},
		"its archive, being made":  {"a.log.1", "a.log.1.gz", gz(t, "one\n")[:12], "", false},
		"an archive of an old one": {"a.log.1", "a.log.2.gz", gz(t, "older\n"), "", false},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			put(t, dir, "a.log.3", "from before the first start\n")
			touch(t, dir, "a.log.3", 0)
			rotateTo(t, dir, c.first)
			nextTick(t)
			other := put(t, dir, c.other, c.text)
			put(t, dir, "a.log", "new\n")
			h.has(strings.Fields("one " + c.want + " new")...)
			h.arrivedInOrder(strings.Fields("one " + c.want + " new")...)
			if said := h.said(); contains(said, "WARN") != c.warns || contains(said, "rotated="+other+"\n") != c.warns {
				t.Errorf("want a warning: %t\n%s", c.warns, said)
			}
		})
	}
}

// rotateTo renames a.log, and compresses it if the name says so.
func rotateTo(t *testing.T, dir, name string) {
	plain, zipped := strings.CutSuffix(name, ".gz")
	if move(t, dir, "a.log", plain); zipped {
		compress(t, dir, plain)
	}
}

func TestARotationThatNoLookHasSeenIsFollowedLikeAnyOther(t *testing.T) {
	scene(t, "compressed, and written to late", func(t *testing.T, h *host, dir string) {
		l := followed(t, h, dir)
		h.grant(0)
		l.play("WRWRW")
		elapse(2 * time.Second)
		app, err := os.OpenFile(dir+"/a.log.1", os.O_APPEND|os.O_WRONLY, 0)
		must(t, err)
		compress(t, dir, "a.log.1")
		h.grant(1 << 40)
		h.has(l.lines...)
		_, err = fmt.Fprint(app, "late\nunended")
		must(t, err)
		app.Close()
		elapse(15 * time.Second)
		if h.has(append(l.lines, "late", "unended")...); openBelow(dir) != 1 {
			t.Errorf("%d files are open", openBelow(dir))
		}
	})
}

func TestFilesThatLayThereAtTheLastLookWereNeverTheLog(t *testing.T) {
	for name, to := range map[string]string{"it is renamed": "a.log-20260131", "it is deleted": "elsewhere"} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			touch(t, dir, filepath.Base(put(t, dir, "a.log", "one\n")), 0)
			h.open(dir, logs).has("one")
			touch(t, dir, filepath.Base(put(t, dir, "a.log-20260130", "unpacked from an archive\n")), 1)
			move(t, dir, "a.log", to)
			put(t, dir, "a.log", "new\n")
			if h.has("one", "new"); contains(h.said(), "WARN") {
				t.Error(h.said())
			}
		})
	}
}

func TestArchivesOfWhatNoLookHasSeenAreNamed(t *testing.T) {
	for name, c := range map[string]struct {
		settings, banner, line string
		rotations              []string // oldest first
		named                  string
	}{
		"counting up":     {"", "banner\n", "line\n", []string{"a.log.1.gz", "a.log.2.gz"}, "a.log.2.gz"},
		"with a banner":   {"", "banner\n", "line\n", []string{"a.log.2.gz", "a.log.1.gz"}, "a.log.1.gz"},
		"but no header's": {`,"format":"csv"`, "id\n", "", []string{"a.log.2.gz", "a.log.1.gz"}, ""},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			text := func(i int) string { return c.banner + strings.ReplaceAll(c.line, "line", fmt.Sprint(i)) }
			put(t, dir, "a.log", text(0))
			h.open(dir, logs+c.settings)
			elapse(2 * time.Second)
			for i, archive := range c.rotations {
				nextTick(t)
				put(t, dir, archive, gz(t, text(i)))
				must(t, os.Remove(dir+"/a.log"))
				put(t, dir, "a.log", text(i+1))
			}
			elapse(2 * time.Second)
			if said := h.said(); contains(said, unreadWarning) != (c.named != "") || c.named != "" && !contains(said, "rotated="+dir+"/"+c.named+"\n") {
				t.Errorf("want %q named:\n%s", c.named, said)
			}
		})
	}
}

func TestHistoryThatARotationCompressesIsNotRead(t *testing.T) {
	for name, c := range map[string]struct {
		format string
		files  int
	}{
		"unordered":             {"a-%02d012026.log", 1},
		"unordered, not recent": {"a-01-31-2026-%d.log", recentRotations + 1},
		"dated, not recent":     {"a.log-20260101.%d", recentRotations + 1},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			for i := 1; i <= c.files; i++ {
				put(t, dir, fmt.Sprintf(c.format, i), fmt.Sprintln("history", i))
				nextTick(t)
			}
			put(t, dir, "a.log", "one\n")
			h.open(dir, namedAs("a.log", "{stem}-*.log", "")).has("one")
			before, oldest := h.said(), fmt.Sprintf(c.format, 1)
			rollOver(t, dir, "a.log", fmt.Sprintf(c.format, c.files+1), "two")
			put(t, dir, oldest+".gz", gz(t, "history 1\n"))
			must(t, os.Remove(dir+"/"+oldest))
			if h.has("one", "two"); contains(h.said()[len(before):], "WARN") {
				t.Error(h.said())
			}
		})
	}
}

func TestAnArchiveBehindAPlainRotation(t *testing.T) {
	for name, c := range map[string]struct {
		content string
		named   bool
	}{
		"it breaks off":          {gz(t, "middle\n")[:11], true},
		"it is history, renamed": {gz(t, "history\n"), false},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a-31122025.log", "history\n")
			nextTick(t)
			put(t, dir, "a.log", "one\n")
			h.open(dir, namedAs("a.log", "{stem}-*.log", "")).has("one")
			rollOver(t, dir, "a.log", "a-01012026.log", "two")
			put(t, dir, "a-02012026.log.gz", c.content)
			if h.has("one", "two"); contains(h.said(), "a-02012026.log.gz") != c.named {
				t.Errorf("want it named: %t\n%s", c.named, h.said())
			}
		})
	}
}
