package source

import (
	"strings"
	"testing"
)

func TestARotationToAnUnknownNameIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		to, more string
		want     int
	}{
		"unknown":              {"@4000.s", "two\n", 1},
		"known":                {"a.log.1", "two\n", 0},
		"matching":             {"a.1.log", "two\n", 0},
		"an export, not a log": {"@4000.s", "", 0},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			add(t, path, c.more)
			h.has(strings.Fields("one " + c.more)...)
			move(t, dir, "a.log", c.to)
			put(t, dir, "a.log", "new\n")
			if elapse(3 * schemesEvery); strings.Count(h.said(), "does not know") != c.want {
				t.Errorf("want %d warnings:\n%s", c.want, h.said())
			}
		})
	}
}

func TestAWriterThatMovesOnIsNamedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		first, second, text string // in the order in which they are made
		age, want           int
	}{
		"a sequel":      {"a.log", "a.log.1", "two\n", 1, 1},
		"a backup":      {"a.log", "a.log.1", "one\n", 1, 0},
		"copytruncate":  {"a.log", "a.log.1", "two\n", -1, 0},
		"a late writer": {"a.log.1", "a.log", "two\n", 1, 0},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, c.first, "one\n")
			h.open(dir, logs)
			elapse(0)
			nextTick(t)
			put(t, dir, c.second, c.text)
			touch(t, dir, "a.log", 0)
			touch(t, dir, "a.log.1", 60*c.age)
			if elapse(3 * schemesEvery); strings.Count(h.said(), "newer than its log") != c.want {
				t.Errorf("want %d warnings:\n%s", c.want, h.said())
			}
		})
	}
}
