package source

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func writeAt(t *testing.T, path, text string, at int) {
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	must(t, err)
	_, err = f.WriteAt([]byte(text), int64(at))
	must(t, errors.Join(err, f.Close()))
}

// touchNow gives a file the time of the scene's clock.
func touchNow(t *testing.T, dir, name string) {
	must(t, os.Chtimes(dir+"/"+name, time.Time{}, time.Now()))
}

func upload(n int) (lines []string, text string) {
	for i := range n {
		lines = append(lines, fmt.Sprintf("%099d", i))
	}
	return lines, strings.Join(lines, "\n") + "\n"
}

func TestAnUploadInPartsGivesEveryLineOnce(t *testing.T) {
	for _, settings := range []string{"", `,"follow":false`, `,"format":"csv","header":false`} {
		scene(t, "for longer than quiet_after"+settings, func(t *testing.T, h *host, dir string) {
			const part = 5050
			lines, text := upload(300)
			path := put(t, dir, "a.log", text[:part])
			writeAt(t, path, text[5*part:], 5*part)
			h.open(dir, logs+settings).has(lines[:50]...)
			for _, i := range []int{1, 3, 2, 4} {
				elapse(4 * time.Second)
				writeAt(t, path, text[i*part:][:part], i*part)
			}
			h.has(lines...)
		})
	}
}

func TestAHoleWithNoLineEndBehindItIsWaitedFor(t *testing.T) {
	scene(t, "although the file is read once", func(t *testing.T, h *host, dir string) {
		lines, text := upload(100)
		path := put(t, dir, "a.log", text[:5000])
		writeAt(t, path, text[9950:9999], 9950)
		h.open(dir, logs+`,"follow":false`).has(lines[:50]...)
		writeAt(t, path, text[5000:], 5000)
		h.has(lines...)
	})
}

func TestReservedSpaceIsNoRecord(t *testing.T) {
	scene(t, "that a run would wait for", func(t *testing.T, h *host, dir string) {
		must(t, os.Truncate(put(t, dir, "a.log", "name\none\n"), 1000))
		h.open(dir, logs+`,"format":"csv"`).has("one")
		h.until("its end", h.caughtUp)
	})
	scene(t, "that is too long", func(t *testing.T, h *host, dir string) {
		h.limits.MaxRecordBytes = chunk
		lines, text := upload(100)
		path := put(t, dir, "a.log", text[:5000])
		must(t, os.Truncate(path, 3*int64(h.limits.MaxRecordBytes)))
		h.open(dir, logs).has(lines[:50]...)
		writeAt(t, path, text[5000:], 5000)
		h.has(lines...)
	})
}

func TestNULsThatStayAreContent(t *testing.T) {
	torn := string(shortestHole[:]) + "two"
	scene(t, "in a log that keeps growing", func(t *testing.T, h *host, dir string) {
		lines := []string{"one", torn}
		path := put(t, dir, "a.log", "one\n"+torn+"\n")
		h.open(dir, logs).has("one")
		for range 6 {
			add(t, path, torn+"\n")
			lines = append(lines, torn)
			elapse(time.Second)
		}
		if h.has(lines...); strings.Count(h.said(), "WARN") != 1 {
			t.Error(h.said())
		}
	})
	scene(t, "behind others that lie near the header", func(t *testing.T, h *host, dir string) {
		const csv = logs + `,"format":"csv"`
		path := put(t, dir, "a.log", "name\none\n"+torn+"\n")
		touch(t, dir, "a.log", 1)
		h.open(dir, csv).has("one", torn)
		add(t, path, torn+"\n")
		elapse(10 * time.Second)
		h.has("one", torn, torn)
	})
	scene(t, "with a warning if an upload stalls", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n"+torn+"\n")
		touchNow(t, dir, "a.log")
		h.open(dir, logs).has("one")
		elapse(10 * time.Second)
		if h.has("one", torn); !contains(h.said(), "count as content") {
			t.Error(h.said())
		}
	})
	scene(t, "at once for twg skip", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n"+torn+"\n")
		h.limits.OnlyTopic = "a.log"
		h.open(dir, logs).has("one", torn)
	})
	scene(t, "at once in an old file", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n"+torn+"\n")
		touch(t, dir, "a.log", 1)
		h.open(dir, logs).has("one", torn)
	})
	scene(t, "at once in a copy", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n"+torn+"\n")
		h.open(dir, logs).has("one")
		put(t, dir, "a.log.1", "one\n"+torn+"\n")
		put(t, dir, "a.log", "new\n")
		h.has("one", torn, "new")
	})
}

func TestAHoleAtTheEndOfAReadIsReadAgain(t *testing.T) {
	scene(t, "it is filled while the sink is slow", func(t *testing.T, h *host, dir string) {
		const hole = chunk - 10
		lines, text := upload(3000)
		path := put(t, dir, "a.log", text[:hole])
		writeAt(t, path, text[hole+4096:], hole+4096)
		h.grant(1)
		h.open(dir, logs)
		elapse(time.Second)
		writeAt(t, path, text[hole:][:4096], hole)
		h.grant(1 << 40)
		h.has(lines...)
	})
}
