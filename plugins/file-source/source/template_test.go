package source

import (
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
	scene(t, "after downtime", func(t *testing.T, h *host, dir string) {
		settings := namedAs("*.???", "{stem}-*.log", "")
		first, second := put(t, dir, "a.log", "a1\n"), put(t, dir, "a-2.log", "b1\n")
		put(t, dir, "a.err", "e\n")
		h.open(dir, settings).has("a1", "b1", "e")
		h.close()
		add(t, first, "a2\n")
		rollOver(t, dir, "a.log", "a-1.log.gz", "a3")
		add(t, second, "b2\n")
		rollOver(t, dir, "a-2.log", "a-2-1.log.gz", "b3")
		h.open(dir, settings).has("a1", "a2", "a3", "b1", "b2", "b3", "e")
	})
}

func TestAPatternThatMatchesNamedRotations(t *testing.T) {
	for topic, warns := range map[string]bool{"": true, "a": false} {
		scene(t, "topic "+topic, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.txt", "new\n")
			put(t, dir, "a.1.txt", "old\n")
			h.open(dir, namedAs("*.txt", "{stem}.*.txt", "")+`,"topic":"`+topic+`"`).has("old", "new")
			if contains(h.said(), "delivered again") != warns {
				t.Errorf("want a warning: %t\n%s", warns, h.said())
			}
		})
	}
}

func TestWhoseRotationANameMayBe(t *testing.T) {
	for _, c := range [][3]string{
		{"{stem}-*.log", "d/a-2-1.log.gz", "d/a.log d/a-2.log"},
		{"{stem}-*.log", "a-errors.log", ""},
		{"{stem}-*.log", "a-1.txt", ""},
		{"old-*_{name}", "old-2026_a.txt", "a.txt"},
	} {
		template, err := parseTemplate(c[0], "*")
		must(t, err)
		if got := template.logsOf(c[1]); !slices.Equal(got, strings.Fields(c[2])) {
			t.Errorf("%s as %s: %q, want %q", c[1], c[0], got, c[2])
		}
	}
}
