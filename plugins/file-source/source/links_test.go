package source

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func pointAt(t *testing.T, dir, target string) {
	must(t, os.Symlink(target, filepath.Join(dir, "link")))
	move(t, dir, "link", "a.log")
}

func TestTheFormerTargetsOfALinkAreItsRotations(t *testing.T) {
	const link = logs + `,"pattern":"a.log"`
	for _, form := range []string{"a.log.2027010%d", "a-2027-01-0%d.log", "days/a.log-2027010%d"} {
		for _, stopped := range []bool{false, true} {
			scene(t, fmt.Sprint(form, " stopped: ", stopped), func(t *testing.T, h *host, dir string) {
				day := func(n int, text string) string {
					nextTick(t)
					defer pointAt(t, dir, fmt.Sprintf(form, n))
					return put(t, dir, fmt.Sprintf(form, n), text)
				}
				first := day(1, "one\n")
				if h.open(dir, link).has("one"); stopped {
					h.close()
				}
				add(t, first, "tail\n")
				day(2, "two\n")
				day(3, "three\n")
				if put(t, dir, fmt.Sprintf(form, 4), "not published\n"); stopped {
					h.open(dir, link)
				}
				h.has("one", "tail", "two", "three")
				h.arrivedInOrder("one", "tail", "two", "three")
				h.close()
				h.open(dir, link).has("one", "tail", "two", "three")
			})
		}
	}
}

func TestAnExportThatALinkHasPassedOverIsNotRead(t *testing.T) {
	scene(t, "it is no log", func(t *testing.T, h *host, dir string) {
		link := filepath.Join(dir, "a.csv")
		must(t, os.Symlink(put(t, dir, "a.csv.20270101", "one\n"), link))
		h.open(link, logs).has("one")
		put(t, dir, "a.csv.20270102", "withheld\n")
		must(t, os.Remove(link))
		must(t, os.Symlink(put(t, dir, "a.csv.20270103", "three\n"), link))
		h.has("one", "three")
	})
}

func TestALinkBesideItsTargetIsNamed(t *testing.T) {
	for settings, want := range map[string][]string{"": {"one", "one"}, `,"topic":"t"`: {"one"}, `,"pattern":"a.log"`: {"one"}} {
		scene(t, settings, func(t *testing.T, h *host, dir string) {
			put(t, dir, "b.log", "one\n")
			pointAt(t, dir, "b.log")
			if h.open(dir, logs+settings).has(want...); contains(h.said(), "delivered twice") != (len(want) == 2) {
				t.Error(h.said())
			}
		})
	}
}

func TestALinkThatLeadsNowhere(t *testing.T) {
	scene(t, "explains why there is nothing", func(t *testing.T, h *host, dir string) {
		pointAt(t, dir, "pods/0.log")
		h.open(dir, logs+`,"follow":false`).haltsWith("a.log is a link to pods/0.log")
	})
	scene(t, "is waited for", func(t *testing.T, h *host, dir string) {
		pointAt(t, dir, "pods/0.log")
		h.open(dir, logs).has()
		put(t, dir, "pods/0.log", "one\n")
		if h.has("one"); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}
