package source

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func namedAs(pattern, name, dir string) string {
	return fmt.Sprintf(`,"poll_interval":"1s","pattern":%q,"rotated_name":%q,"rotated_dir":%q`, pattern, name, dir)
}

// rollOver compresses the log if its new name says so, and begins another with line.
func rollOver(t *testing.T, dir, log, to, line string) {
	nextTick(t)
	must(t, os.MkdirAll(filepath.Dir(dir+"/"+to), 0o755))
	if strings.HasSuffix(to, ".gz") {
		text, err := os.ReadFile(dir + "/" + log)
		must(t, err)
		put(t, dir, to, gz(t, string(text)))
		to = "gone-" + line
	}
	move(t, dir, log, to)
	nextTick(t)
	put(t, dir, log, line+"\n")
}

func TestRotationsThatTheSettingsName(t *testing.T) {
	for _, c := range []struct{ log, name, dir, rotations string }{
		{"a.log", "{stem}.*.log", "", "a.3.log a.2.log a.1.log"},
		{"a.log", "{stem}*.log", "", "a8.log a9.log a10.log"},
		{"a.log", "{stem}-*.log.gz", "", "a-12-31-2025-1.log.gz a-01-01-2026-1.log.gz a-01-01-2026-2.log.gz"},
		{"a.log", "{stem}-*.log", "", "a-31122025.log a-01012026.log a-02012026.log"},
		{"a.log", "{stem}-*.log", "", "a-20260101.log a-20260102.log a-20260103.log"},
		{"a.log", "{stem}-*.log", "", "a.log.3 a.log.2 a.log.1"},
		{"a.log", "{stem}-*", "", "a-1.gz a-2.gz a-3.gz"},
		{"a.json", "{stem}-*.json", "", "a-2026-01-31T10:00.json.gz a-2026-01-31T11:00.json.gz a-2026-01-31T12:00.json"},
		{"a.txt", "*_{name}", "old", "old/20260101_a.txt old/20260102_a.txt old/20260103_a.txt"},
		{"a.log.0", "a.log.*", "", "a.log.3 a.log.2 a.log.1"},
		{"current", "@*.s", "", "@400000006957a1f00000000a.s @400000006957a1f10000000a.s @400000006957a1f20000000a.s"},
		{"a.log", "", "*", "2026-01/a-2026-01-30.log 2026-01/a-2026-01-31.log.gz 2026-02/a-2026-02-01.log"},
		{"a.log", "", "*", "2026-01-29/a.log 2026-01-30/a.log 2026-01-31/a.log.gz"},
		{"a.log", "{stem}-*.log", "", "a-31122025.log a-01012026.log a-02012026.log.gz"},
		{"a.log", "", "*", "2026-01-29/a.log 2026-01-30/a.log.gz 2026-01-31/a.log.gz"},
		{"a.log", "{stem}.*.log", "old/y*/*", "old/y2025/12/a.1.log old/y2025/12/a.2.log.gz old/y2026/01/a.2.log"},
	} {
		for _, when := range []string{"while twg is stopped", "between two looks"} {
			scene(t, c.rotations+" "+when, func(t *testing.T, h *host, dir string) {
				to, settings := strings.Fields(c.rotations), namedAs(c.log, c.name, c.dir)
				path := put(t, dir, c.log, "history\n")
				rollOver(t, dir, c.log, to[0], "one")
				nextTick(t)
				if h.open(dir, settings).has("one"); strings.HasSuffix(when, "stopped") {
					h.close()
				}
				before := h.said()
				add(t, path, "last\n")
				rollOver(t, dir, c.log, to[1], "middle")
				rollOver(t, dir, c.log, to[2], "new")
				put(t, dir, "other/"+c.log, "of another program\n")
				if strings.HasSuffix(when, "stopped") {
					h.open(dir, settings)
				}
				h.has("one", "last", "middle", "new")
				h.close()
				h.open(dir, settings).has("one", "last", "middle", "new")
				if h.arrivedInOrder("one", "last", "middle", "new"); contains(h.said()[len(before):], "WARN") {
					t.Error(h.said())
				}
			})
		}
	}
}

func TestLogsWithSimilarNamesKeepTheirOwnRotations(t *testing.T) {
	for name, c := range map[string]struct{ path, other, rotation string }{
		"a longer name":        {"/logs", "a-2.log", "a-2-1.log.gz"},
		"behind links":         {"/links", "a-2.log", "a-2-1.log.gz"},
		"another extension":    {"/logs", "a.err", "a.err.1"},
		"in a dated directory": {"/logs", "2026-01/a.log", "2026-01/a-1.log.gz"},
	} {
		scene(t, name, func(t *testing.T, h *host, top string) {
			dir, settings := top+"/logs", namedAs("**/*.???", "{stem}-*.log", "*")
			first, second := put(t, dir, "a.log", "a1\n"), put(t, dir, c.other, "b1\n")
			must(t, errors.Join(os.Mkdir(top+"/links", 0o755), os.Symlink(first, top+"/links/a.log"), os.Symlink(second, top+"/links/a-2.log")))
			h.open(top+c.path, settings).has("a1", "b1")
			h.close()
			add(t, first, "a2\n")
			rollOver(t, dir, "a.log", "a-1.log.gz", "a3")
			add(t, second, "b2\n")
			rollOver(t, dir, c.other, c.rotation, "b3")
			if h.open(top+c.path, settings).has("a1", "a2", "a3", "b1", "b2", "b3"); contains(h.said(), "not read") {
				t.Error(h.said())
			}
		})
	}
}

func TestAPatternThatMatchesNamedRotations(t *testing.T) {
	for name, c := range map[string]struct {
		first, second, settings string
		warns                   bool
	}{
		"renamed":       {"a.1.txt", "a.txt", "", true},
		"under a topic": {"a.1.txt", "a.txt", `,"topic":"a"`, false},
		"known by name": {"a.1.txt", "a.txt", `,"topic":"a","identity":"name"`, true},
		"copied":        {"a.txt", "a.1.txt", `,"topic":"a"`, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, c.first, "one\n")
			nextTick(t)
			put(t, dir, c.second, "two\n")
			h.open(dir, namedAs("*.txt", "{stem}.*.txt", "")+c.settings).has("one", "two")
			if contains(h.said(), "delivered again") != c.warns {
				t.Errorf("want a warning: %t\n%s", c.warns, h.said())
			}
		})
	}
}

func TestWhoseRotationANameMayBe(t *testing.T) {
	for _, c := range [][3]string{
		{"{stem}-*.log", "d/a-2-1.log.gz", "d/a.log d/a-2.log"},
		{"{stem}-*.log", "a-errors.log", ""},
		{"{stem}-*.log", "a-1.txt", ""},
		{"{stem}*.log", "a10.log", "a.log"},
		{"old-*_{name}", "old-2026_a.txt", "a.txt"},
	} {
		template, err := parseTemplate(c[0], "*")
		must(t, err)
		if got := template.logsOf(c[1]); !slices.Equal(got, strings.Fields(c[2])) {
			t.Errorf("%s as %s: %q, want %q", c[1], c[0], got, c[2])
		}
	}
}

func TestAMatchingRotationHasNoRotationsOfItsOwn(t *testing.T) {
	scene(t, "a1.log and a10.log.gz", func(t *testing.T, h *host, dir string) {
		path, settings := put(t, dir, "a.log", "one\n"), namedAs("*.log", "{stem}*.log", "")+`,"topic":"a"`
		h.open(dir, settings).has("one")
		h.close()
		add(t, path, "last\n")
		rollOver(t, dir, "a.log", "a10.log.gz", "middle")
		rollOver(t, dir, "a.log", "a1.log", "new")
		h.open(dir, settings).has("one", "last", "middle", "new")
	})
}
