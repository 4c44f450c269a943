package source

import (
	"errors"
	"fmt"
	"testing"
)

func day(n int) string { return fmt.Sprintf("app-2027-01-%02d.log", n) }

// nextDay compresses a day's log and begins the next with a line.
func nextDay(t *testing.T, dir string, n int, line string) {
	compress(t, dir, day(n))
	touch(t, dir, day(n)+".gz", n)
	put(t, dir, day(n+1), line+"\n")
}

func TestASeriesWhoseFilesAreCompressed(t *testing.T) {
	for name, topic := range map[string]string{"by path": "", "in one topic": `,"topic":"t"`} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, day(1), "ancient\n")
			nextDay(t, dir, 1, "one")
			h.open(dir, logs+topic).has("one")
			h.close()
			add(t, dir+"/"+day(2), "rest\n")
			nextDay(t, dir, 2, "missed")
			nextDay(t, dir, 3, "new")
			put(t, dir, "other-2027-01-03.log.gz", gz(t, "of another program\n"))
			h.open(dir, logs+topic).has("one", "rest", "missed", "new")
			nextDay(t, dir, 4, "between")
			nextDay(t, dir, 5, "last")
			h.has("one", "rest", "missed", "new", "between", "last")
			h.close()
			h.open(dir, logs+topic).has("one", "rest", "missed", "new", "between", "last")
		})
	}
}

func TestASeriesDoesNotAskAtEachRotation(t *testing.T) {
	scene(t, "while the sink is away", func(t *testing.T, h *host, dir string) {
		put(t, dir, day(2), "one\n")
		h.open(dir, logs).has("one")
		h.until("an outage", func() bool { h.recallErr = errors.New("away"); return true })
		nextDay(t, dir, 2, "two")
		h.has("one", "two")
		nextDay(t, dir, 3, "three")
		if h.has("one", "two", "three"); contains(h.said(), "cannot be asked") {
			t.Error(h.said())
		}
	})
}

func TestArchivesOfASeriesThatAreNotToBeResumed(t *testing.T) {
	for pattern, want := range map[string][]string{"app-2027-01-*1.log": {"one", "last"}, "app-*": {"one", "one", "other", "last"}} {
		scene(t, pattern, func(t *testing.T, h *host, dir string) {
			settings := logs + `,"pattern":"` + pattern + `"`
			put(t, dir, day(1), "one\n")
			h.open(dir, settings).has("one")
			h.close()
			nextDay(t, dir, 1, "other")
			move(t, dir, day(2), day(10))
			nextDay(t, dir, 10, "last")
			h.open(dir, settings).has(want...)
		})
	}
}

func TestWhichLogsAreOfOneSeries(t *testing.T) {
	for names, want := range map[[2]string]bool{
		{"app-2026-12-31.9.log", "app-2027-01-01.0.log"}: true,
		{"20270101_app.log", "20270102_app.log"}:         true,
		{"web1-2027-01-01.log", "web2-2027-01-01.log"}:   false,
		{"a/2027-01-01.log", "b/2027-01-01.log"}:         false,
		{"app.1.log", "app.2.log"}:                       false,
		{"2027-01-01.csv", "2027-01-02.csv"}:             false,
	} {
		if a, b := seriesOf(names[0]), seriesOf(names[1]); (a != "" && a == b) != want {
			t.Errorf("%q are of %q and %q", names, a, b)
		}
	}
}
