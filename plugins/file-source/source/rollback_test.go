package source

import (
	"os"
	"testing"
	"testing/synctest"
	"time"
)

func TestAnExportReturnsToAnEarlierVersion(t *testing.T) {
	for name, c := range map[string]struct {
		compare, last string
		restart       bool
		lines         int
		log           string
	}{
		"while running":  {"time", "a\n", false, 3, ""},
		"while stopped":  {"time", "a\n", true, 3, ""},
		"and grows":      {"time", "a\nc\n", true, 4, ""},
		"grows, running": {"time", "a\nc\n", false, 4, ""},
		"by checksum":    {"all", "a\n", true, 2, "a return to an earlier version"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				dir, settings := t.TempDir(), `,"compare":"`+c.compare+`"`
				h := newHost(t).open(dir, settings)
				for day, text := range []string{"a\n", "b\n", c.last} {
					h.awaitLines(day)
					if err := os.Chtimes(put(t, dir, "e", text), time.Time{}, time.Date(2026, 1, 1+day, 0, 0, 0, 0, time.UTC)); err != nil {
						t.Fatal(err)
					}
					if c.restart {
						h.close()
						h.open(dir, settings)
					}
				}
				h.awaitLog(c.log)
				h.awaitLines(c.lines)
				h.close()
				h.open(dir, settings).awaitLines(c.lines)
			})
		})
	}
}

func TestComparingTimesRepeatsATouchedFileButNoGrowingOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		h := newHost(t).open(dir, `,"compare":"time"`)
		for day, step := range []struct {
			text  string
			lines int
		}{{"a\n", 1}, {"a\nb\n", 2}, {"a\nb\n", 4}} {
			synctest.Wait()
			if err := os.Chtimes(put(t, dir, "e", step.text), time.Time{}, time.Date(2026, 1, 1+day, 0, 0, 0, 0, time.UTC)); err != nil {
				t.Fatal(err)
			}
			h.awaitLines(step.lines)
		}
	})
}
