package source

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestRotatedTwiceWhileNotRunning(t *testing.T) {
	for name, c := range map[string]struct {
		first, middle, text, want string
		warns                     bool
	}{
		"numbered":              {"a.log.2", "a.log.1", "middle\n", "middle", false},
		"dated":                 {"a.log-20260130", "a.log-20260131", "middle\n", "middle", false},
		"the first is gone":     {"elsewhere", "a.log.1", "middle\n", "", true},
		"compressed":            {"a.log.2", "a.log.1.gz", gz(t, "middle\n"), "middle", false},
		"a copy of the first":   {"a.log.2", "a.log.1", "one\n", "", true},
		"a copy of the new log": {"a.log.1", "a.log.old", "new\n", "", true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			h.close()
			move(t, dir, "a.log", c.first)
			put(t, dir, "a.log.3", "from before the first start\n")
			middle := put(t, dir, c.middle, c.text)
			put(t, dir, "a.log", "new\n")
			for i, name := range []string{"a.log.3", c.first, c.middle} {
				must(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Unix(int64(i+1), 0)))
			}
			for range 2 {
				h.open(dir, logs).has(strings.Fields("one new " + c.want)...)
				h.close()
			}
			if said := h.said(); contains(said, "WARN") != c.warns || contains(said, middle) != c.warns {
				t.Errorf("want a warning: %t\n%s", c.warns, said)
			}
		})
	}
}

func touch(t *testing.T, dir, name string, second int) {
	must(t, os.Chtimes(filepath.Join(dir, name), time.Time{}, time.Unix(int64(1000+second), 0)))
}

func TestRotatedOftenWhileNotRunning(t *testing.T) {
	for scheme, name := range map[string]func(int) string{
		"numbered": func(i int) string { return fmt.Sprint("a.log.", 12-i) },
		"dated":    func(i int) string { return fmt.Sprint("a.log-", 20260101+i) },
	} {
		for times, step := range map[string]int{"in order": 1, "equal": 0, "reversed": -1} {
			scene(t, scheme+" with times "+times, func(t *testing.T, h *host, dir string) {
				path, want := put(t, dir, "a.log", "one\n"), []string{"one", "last"}
				h.open(dir, logs).has("one")
				h.close()
				add(t, path, "last\n")
				for i := range 12 {
					move(t, dir, "a.log", name(i))
					touch(t, dir, name(i), i*step)
					put(t, dir, "a.log", fmt.Sprintln(i))
					want = append(want, fmt.Sprint(i))
				}
				for range 2 {
					h.open(dir, logs).has(want...)
					h.close()
				}
			})
		}
	}
}

func TestUnreadRotationsAreNamedWithoutASecondLook(t *testing.T) {
	scene(t, "more than are asked about", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		h.close()
		for i := recentRotations + 1; i > 0; i-- {
			touch(t, dir, "a.log", -i)
			move(t, dir, "a.log", fmt.Sprint("a.log.", i))
			put(t, dir, "a.log", fmt.Sprintln(i))
		}
		h.open(dir, logs+`,"follow":false`).has("one", "1")
		if !contains(h.said(), fmt.Sprint("count=", recentRotations+1)) {
			t.Errorf("no warning counts them:\n%s", h.said())
		}
	})
}

func TestCutOftenWhileNotRunning(t *testing.T) {
	for name, c := range map[string]struct {
		copies           []string // a.log.1 first
		now, want, named string
	}{
		"once":               {[]string{"top one last", "top older"}, "top new", "last", ""},
		"twice":              {[]string{"top middle", "top one last", "top older"}, "top new", "last", "1"},
		"three times":        {[]string{"top later", "top middle", "top one last"}, "top new", "last", "12"},
		"the first is gone":  {[]string{"top middle"}, "top new", "", "1"},
		"copies begin alike": {[]string{"top one middle", "top one last"}, "top new", "middle", "2"},
		"other first lines":  {[]string{"middle", "top one last"}, "new", "last middle", ""},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			write := func(name, words string) { put(t, dir, name, strings.ReplaceAll(words, " ", "\n")+"\n") }
			write("a.log", "top one")
			h.open(dir, logs).has("top", "one")
			h.close()
			for i, words := range c.copies {
				write(fmt.Sprint("a.log.", i+1), words)
				touch(t, dir, fmt.Sprint("a.log.", i+1), -i)
			}
			write("a.log", c.now)
			h.open(dir, logs).has(strings.Fields("top one " + c.now + " " + c.want)...)
			for _, n := range []string{"1", "2", "3"} {
				if contains(h.said(), "a.log."+n) != contains(c.named, n) {
					t.Errorf("want copies %q named:\n%s", c.named, h.said())
				}
			}
		})
	}
}

func TestRotationsWithoutRecordsAreNotNamed(t *testing.T) {
	wide := strings.Repeat("x", maxHead-1) + "\n"
	for name, c := range map[string]struct {
		format, rotation, text string
		named                  bool
	}{
		"a header":                 {"csv", "a.log.1", "id\n", false},
		"a compressed header":      {"csv", "a.log.1.gz", gz(t, "id\n"), false},
		"compressed and empty":     {"text", "a.log.1.gz", gz(t, ""), false},
		"a header and a record":    {"csv", "a.log.1", "id\n0\n", true},
		"a header as long as read": {"csv", "a.log.1.gz", gz(t, wide+"0\n"), true},
		"a line":                   {"text", "a.log.1", "0\n", true},
		"damaged":                  {"text", "a.log.1.gz", gz(t, "0\n")[:10], true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, c.rotation, c.text)
			put(t, dir, "a.log", "id\n1\n")
			h.open(dir, logs+fmt.Sprintf(`,"format":%q`, c.format))
			elapse(2 * time.Second)
			if said := h.said(); contains(said, unreadWarning) != c.named {
				t.Errorf("want a warning: %t\n%s", c.named, said)
			}
		})
	}
}

func TestAHeaderThatHasTakenARotationsNameDoesNotExcuseIt(t *testing.T) {
	dir, l := t.TempDir(), newLayout(&Settings{Format: "csv", Header: true, Delimiter: ","})
	listed := func(text string) rotation {
		path := put(t, dir, "a.log.1", text)
		info, err := os.Stat(path)
		must(t, err)
		return rotation{path: path, seen: seenAs(info)}
	}
	full := listed("id\n1\n")
	move(t, dir, "a.log.1", "a.log.2")
	if bare := listed("id\n"); l.isBare(full) || !l.isBare(bare) {
		t.Errorf("bare: the one with a record %t, the header %t", l.isBare(full), l.isBare(bare))
	}
}
