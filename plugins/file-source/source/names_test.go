package source

import (
	"fmt"
	"strings"
	"testing"
)

func TestRotationsWithADateBeforeTheExtension(t *testing.T) {
	const onlyTheLog = `,"pattern":"a.log","poll_interval":"1s"`
	for _, scheme := range []string{"a-2026-01-3%dT23-59-59.000.log", "a.2026-01-31.%d.log", "a_2026013%d.log"} {
		for _, when := range []string{"while twg is stopped", "between two looks"} {
			scene(t, scheme+" "+when, func(t *testing.T, h *host, dir string) {
				path := put(t, dir, "a.log", "one\n")
				if h.open(dir, onlyTheLog).has("one"); strings.HasSuffix(when, "stopped") {
					h.close()
				}
				add(t, path, "last\n")
				for i, line := range []string{"middle\n", "new\n"} {
					move(t, dir, "a.log", fmt.Sprintf(scheme, i))
					put(t, dir, "a.log", line)
				}
				nextTick(t)
				put(t, dir, "a-1.log", "of another program\n")
				if strings.HasSuffix(when, "stopped") {
					h.open(dir, onlyTheLog)
				}
				h.has("one", "last", "middle", "new")
				if h.arrivedInOrder("one", "last", "middle", "new"); contains(h.said(), "WARN") {
					t.Error(h.said())
				}
			})
		}
	}
}

func TestRotationsOfAnyNameThatThePatternMatches(t *testing.T) {
	scene(t, "with a topic", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		h.open(dir, logs+`,"topic":"a"`).has("one")
		move(t, dir, "a.log", "a-1.log")
		put(t, dir, "a.log", "two\n")
		h.has("one", "two")
		h.close()
		add(t, path, "last\n")
		move(t, dir, "a-1.log", "a-2.log")
		move(t, dir, "a.log", "a-1.log")
		put(t, dir, "a-20260131.log", "dated\n")
		put(t, dir, "a.log", "new\n")
		if h.open(dir, logs+`,"topic":"a"`).has("one", "two", "last", "new", "dated"); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestDatedExportsAreNoRotations(t *testing.T) {
	scene(t, "beside a file that is rewritten", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "orders.csv", "one\n")
		h.open(path, `,"poll_interval":"1s"`).has("one")
		nextTick(t)
		put(t, dir, "orders-20260101.csv", "an export\n")
		put(t, dir, "orders.csv", "two\n")
		if h.has("one", "two"); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestOrderOfNames(t *testing.T) {
	for _, c := range [][2]string{
		{".2", ".1"}, {".10", ".9"}, {"-20260131", "-20260201"}, {"-2026013123", "-20260201"},
		{"-2026-01-31.9", "-2026-01-31.10"}, {"-2026-01-31.10", "-2026-02-01.0"}, {"-20260131", "-20260131.1"},
	} {
		older, newer := rotation{label: c[0]}, rotation{label: c[1]}
		if !newer.isNamedAfter(older) || older.isNamedAfter(newer) || older.isNamedAfter(older) {
			t.Errorf("%s is not before %s", c[0], c[1])
		}
	}
}

func TestWhichNamesAreRotations(t *testing.T) {
	for name, is := range map[string]bool{
		"a.b.log.1": true, "a.b.log-20260131.gz": true, "a.b.log.old": true, "a.b-20260131.log": true, "a.b.2026-01-31.10.log.zst": true,
		"a.b-2026-01.log": true, "a.b_2026.01.31.log": true, "a.b-202601.log": false,
		"a.b-1.log": false, "a.b-2026.log": false, "a.b-20261399.log": false, "a.b-20260131.txt": false, "a.b-20260131-errors.log": false,
		"a-20260131.b.log": false, "a.bc-20260131.log": false, "a.b.log.tmp": false,
	} {
		dir := t.TempDir()
		put(t, dir, name, "")
		if found := (listings{}).named(dir, family{log: "a.b.log"}); len(found) > 1 || (len(found) == 1) != is {
			t.Errorf("%s: %v, want a rotation: %t", name, found, is)
		}
	}
}
