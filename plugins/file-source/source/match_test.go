package source

import (
	"os"
	"testing"
	"time"
)

func TestArchivesThatAreNotTakenForAStream(t *testing.T) {
	scene(t, "two streams begin like it", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "top\n")
		h.open(dir, logs).has("top")
		move(t, dir, "a.log", "gone")
		put(t, dir, "a.log", "top\n")
		h.has("top", "top")
		h.close()
		archive(t, dir, "a.log.1.gz")
		put(t, dir, "a.log", "new\n")
		h.open(dir, logs).has("top", "top", "new")
		h.awaitLog("a.log.1.gz")
	})
	scene(t, "another log of its topic begins like it", func(t *testing.T, h *host, dir string) {
		put(t, dir, "b.log", "top\none\n")
		h.open(dir, logs+`,"topic":"t"`).has("top", "one")
		put(t, dir, "a.log.1.gz", gz(t, "top\ntwo\n"))
		put(t, dir, "a.log", "new\n")
		h.has("top", "one", "new")
		h.awaitLog("a.log.1.gz")
	})
	scene(t, "it breaks off in its first line", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz top one")
		put(t, dir, "a.log.1.gz", gz(t, "mid")+gz(t, "dle\n")[:11])
		h.open(dir, logs).has("top", "one", "new")
		h.awaitLog(unreadWarning)
	})
	scene(t, "it was read long before it was made", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		move(t, dir, "a.log", "aside")
		put(t, dir, "a.log", "two\n")
		elapse(20 * time.Second)
		put(t, dir, "a.log.1.gz", gz(t, "one\n"))
		archive(t, dir, "a.log.2.gz")
		put(t, dir, "a.log", "new\n")
		h.has("one", "two", "new")
	})
}

func TestALogsArchivesAreOfNoSeries(t *testing.T) {
	scene(t, "although a rotation matches", func(t *testing.T, h *host, dir string) {
		put(t, dir, "app.log", "one\n")
		h.open(dir, logs+`,"topic":"t"`).has("one")
		h.close()
		add(t, dir+"/app.log", "last\n")
		move(t, dir, "app.log", day(1))
		nextDay(t, dir, 1, "middle")
		put(t, dir, "app.log", "new\n")
		h.open(dir, logs+`,"topic":"t"`).has("one", "last", "middle", "new")
	})
}

func TestAnArchiveThatGoesBeforeItsTurnIsNamed(t *testing.T) {
	scene(t, "without descriptors to spare", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz top one last", ".1.gz middle")
		h.tune = func(s *Source) { s.mostPins = 0 }
		h.grant(0)
		h.open(dir, logs).has("top", "one")
		must(t, os.Remove(dir+"/a.log.1.gz"))
		h.grant(1 << 30)
		h.has("top", "one", "last", "new")
		h.awaitLog("a compressed rotation was taken away")
	})
}
