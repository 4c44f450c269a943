package source

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

const byName = `,"identity":"name"`

// remount gives every file another inode.
func (l *rotatedLog) remount() {
	t, dir := l.t, l.dir
	entries, err := os.ReadDir(dir)
	must(t, err)
	for _, e := range entries {
		info, err := e.Info()
		must(t, err)
		text, err := os.ReadFile(filepath.Join(dir, e.Name()))
		must(t, err)
		must(t, os.Chtimes(put(t, dir, "copy", string(text)), info.ModTime(), info.ModTime()))
		move(t, dir, "copy", e.Name())
	}
}

func TestByNameRemountsAndRotationsGiveEveryLineOnce(t *testing.T) {
	for seed := range uint64(20) {
		rnd, steps := rand.New(rand.NewPCG(seed, 6)), "W+"
		for i := range 10 {
			for range rnd.IntN(4) {
				steps += []string{"W", "WR", "WC", "R", "C", "M", "WM"}[rnd.IntN(7)]
			}
			steps += []string{"-", "+"}[i%2]
		}
		scene(t, steps, func(t *testing.T, h *host, dir string) {
			l := &rotatedLog{t: t, h: h, dir: dir, settings: byName}
			put(t, dir, "a.log", "")
			l.play(steps)
			l.hasAllInSilence()
		})
	}
}

func TestByNameRotationsDuringAStallAreRead(t *testing.T) {
	for _, steps := range []string{"WMW", "WRW", "WRMWRWMRW", "WCMWCWRW", "-WRWRWRW+MRW"} {
		scene(t, steps, func(t *testing.T, h *host, dir string) {
			l := &rotatedLog{t: t, h: h, dir: dir, settings: byName}
			put(t, dir, "a.log", "")
			l.play("W+")
			h.grant(0)
			l.meanwhile(steps)
			h.grant(1 << 40)
			h.has(l.lines...) // in any order, as the manual says
			l.play("-+")
		})
	}
}

func TestByNameWhatARotationShowsLateIsRead(t *testing.T) {
	scene(t, "it is missing from a cached listing", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		h.open(dir, logs+byName).has("one")
		elapse(time.Minute)
		add(t, path, "two\n")
		move(t, dir, "a.log", "hidden")
		put(t, dir, "a.log", "new\n")
		h.has("one", "new")
		move(t, dir, "hidden", "a.log.1")
		elapse(20 * time.Second)
		h.has("one", "two", "new")
	})
}

func TestByNameARotationIsReadForAsLongAsItGrows(t *testing.T) {
	scene(t, "and no line is split", func(t *testing.T, h *host, dir string) {
		lines := []string{"one", "new", "ha"}
		put(t, dir, "a.log", "one\nha")
		touch(t, dir, "a.log", 1)
		h.open(dir, logs+byName).has("one")
		move(t, dir, "a.log", "a.log.1")
		touchNow(t, dir, "a.log.1")
		put(t, dir, "a.log", "new\n")
		for range 10 {
			elapse(5 * time.Second)
			add(t, dir+"/a.log.1", "lf\nha")
			touchNow(t, dir, "a.log.1")
			lines = append(lines, "half")
		}
		elapse(20 * time.Second)
		h.has(lines...)
	})
}

func TestByNameARotationBetweenTwoLooksHasNoLineSplit(t *testing.T) {
	scene(t, "its writer is late", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs+byName).has("one")
		move(t, dir, "a.log", "a.log.2")
		between := put(t, dir, "a.log.1", "two\nha")
		put(t, dir, "a.log", "new\n")
		h.has("one", "two", "new")
		add(t, between, "lf\n")
		elapse(20 * time.Second)
		h.has("one", "two", "half", "new")
	})
}

func TestByNameARenamedLogIsFoundByItsContent(t *testing.T) {
	scene(t, "before it has a successor", func(t *testing.T, h *host, dir string) {
		l := &rotatedLog{t: t, h: h, dir: dir, settings: byName}
		put(t, dir, "a.log", "")
		l.play("W+")
		l.write()
		move(t, dir, "a.log", "a.log.1")
		l.play("M")
	})
	scene(t, "and not named when it grows", func(t *testing.T, h *host, dir string) {
		l := &rotatedLog{t: t, h: h, dir: dir, settings: byName}
		put(t, dir, "a.log", "")
		l.play("W+R")
		l.meanwhile("LW")
		elapse(20 * time.Second)
		if h.has(l.lines...); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestByNameAShortCopyIsNotReadAgain(t *testing.T) {
	scene(t, "twg had read further", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\ntwo\n")
		h.open(dir, logs+byName).has("one", "two")
		h.close()
		put(t, dir, "a.log.1", "one\n")
		put(t, dir, "a.log", "new\n")
		h.open(dir, logs+byName).has("one", "two", "new")
	})
}

func TestByNameTwinsOfOneTopicAreBothRead(t *testing.T) {
	scene(t, "and keep their stored identity", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "same\n")
		put(t, dir, "b.log", "same\n")
		h.open(dir, logs+byName+`,"topic":"t"`).has("same", "same")
		if h.store[h.reader.(*reader).stream("", "e4355b8df831d65d-0-a6328afc76e9db71")] == nil {
			t.Error(h.show())
		}
	})
}

func TestByNameAReplacementWithTheSameEndsIsRead(t *testing.T) {
	scene(t, "whatever its format", func(t *testing.T, h *host, dir string) {
		tail := strings.Repeat("x", 2000)
		put(t, dir, "a.log", "first\nOPEN\n"+tail+"\n")
		h.open(dir, logs+byName).has("first", "OPEN", tail)
		nextTick(t)
		put(t, dir, "new", "first\nDONE\n"+tail+"\n")
		move(t, dir, "new", "a.log")
		h.has("first", "OPEN", tail, "first", "DONE", tail)
	})
}

func TestAMountIsWarnedOfUntilTheUserHasChosen(t *testing.T) {
	for name, c := range map[string]struct {
		mount          mount
		settings, says string
		warnings       int
	}{
		"FUSE":     {fuseMount, "", "a FUSE mount", 1},
		"SMB":      {smbMount, "", "mount it with nolease", 1},
		"by name":  {fuseMount, byName, "WARN", 0},
		"by inode": {smbMount, `,"identity":"inode"`, "WARN", 0},
		"a disk":   {otherMount, "", "WARN", 0},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.tune = func(s *Source) { s.mountOf = func(string) mount { return c.mount } }
			put(t, dir, "a.log", "one\n")
			if h.open(dir, logs+c.settings).has("one"); strings.Count(h.said(), c.says) != c.warnings {
				t.Error(h.said())
			}
		})
	}
}
