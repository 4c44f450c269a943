package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// Recall implements sdk.Recaller.
func (h *host) Recall(_ context.Context, heads []string) (found []sdk.Recalled, _ error) {
	if h.recalling != nil {
		<-h.recalling
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for s := range h.store {
		r := sdk.Recalled{Stream: s}
		if k := h.store[cmp.Or(h.names[s], s)]; k != nil && !h.unconfirmed {
			r.Next = k.next
		}
		if slices.Contains(heads, headOf(s)) {
			found = append(found, r)
		}
	}
	return found, h.recallErr
}

// leftWith has the sink take "top one" from a.log, which is then replaced with "new" and
// these rotations, oldest first: each a suffix of the name and its lines.
func leftWith(t *testing.T, h *host, dir string, rotations ...string) {
	put(t, dir, "a.log", "top\none\n")
	h.open(dir, logs).has("top", "one")
	h.close()
	move(t, dir, "a.log", "gone")
	for i, r := range rotations {
		suffix, text, _ := strings.Cut(strings.ReplaceAll(r, " ", "\n")+"\n", "\n")
		put(t, dir, "a.log"+suffix, packedAs(t, suffix, text))
		touch(t, dir, "a.log"+suffix, i)
	}
	nextTick(t)
	put(t, dir, "a.log", "new\n")
}

func TestCompressedWhileNotRunning(t *testing.T) {
	for name, c := range map[string]struct {
		rotations []string
		want      string
		warns     bool
	}{
		"with a rest":            {[]string{".1.gz top one last"}, "last", false},
		"and others behind it":   {[]string{".3.gz top one last", ".2.gz middle", ".1 plain"}, "last middle plain", false},
		"read to its end":        {[]string{".2.gz top one", ".1.gz middle"}, "middle", false},
		"before the first start": {[]string{".2.gz ancient", ".1.gz top one"}, "", false},
		"the first is gone":      {[]string{".1.gz middle"}, "", true},
		"two begin alike":        {[]string{".2.gz top one", ".1.gz top two"}, "", true},
		"other lines":            {[]string{".1.gz top two three"}, "", true},
		"fewer lines":            {[]string{".1.gz top 2"}, "", true},
		"a copy of the log":      {[]string{".2.gz top one", ".1.gz new"}, "", true},
	} {
		for suffix := range packers {
			scene(t, name+suffix, func(t *testing.T, h *host, dir string) {
				leftWith(t, h, dir, strings.Split(strings.ReplaceAll(strings.Join(c.rotations, ","), ".gz", suffix), ",")...)
				want := strings.Fields("top one " + c.want + " new")
				for range 2 {
					h.open(dir, logs).has(want...)
					h.close()
				}
				if h.arrivedInOrder(want...); contains(h.said(), "WARN") != c.warns {
					t.Errorf("want a warning: %t\n%s", c.warns, h.said())
				}
			})
		}
	}
}

func TestArchivesThatTheSinkHas(t *testing.T) {
	scene(t, "are not announced", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz ancient", ".1.gz top one")
		if h.open(dir, logs).has("top", "one", "new"); !slices.Equal(h.announcements, []int{1, 1}) {
			t.Errorf("announcements of %v streams", h.announcements)
		}
	})
	scene(t, "are not read again if somebody expands one", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz top one", ".1.gz middle")
		h.open(dir, logs).has("top", "one", "middle", "new")
		h.close()
		put(t, dir, "a.log.1", "middle\n")
		must(t, os.Remove(dir+"/a.log.1.gz"))
		h.open(dir, logs).has("top", "one", "middle", "new")
	})
	scene(t, "may lack what was read while they were copied", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".1.gz top")
		move(t, dir, "gone", "a.log")
		put(t, dir, "a.log", "new\n")
		if h.open(dir, logs).has("top", "one", "new"); contains(h.said(), "WARN") {
			t.Error(h.said())
		}
	})
}

func TestAnArchiveThatBreaksOff(t *testing.T) {
	first, second := gz(t, "top\none\nmore\n"), gz(t, "last\n")
	scene(t, "is waited for while it is made", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir)
		path := put(t, dir, "a.log.1.gz", first+second[:11])
		h.open(dir, logs).has("top", "one", "more", "new")
		add(t, path, second[11:])
		elapse(10 * time.Second)
		h.has("top", "one", "more", "last", "new")
	})
	scene(t, "for good is no reason to halt", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir)
		put(t, dir, "a.log.1.gz", first+second[:11])
		touch(t, dir, "a.log.1.gz", 0)
		if h.open(dir, logs).has("top", "one", "more", "new"); !contains(h.said(), "cannot be read to its end") {
			t.Error(h.said())
		}
	})
}

func TestArchivesWaitForASinkThatCanTell(t *testing.T) {
	for err, later := range map[error]string{errors.ErrUnsupported: "", errors.New("away"): "last"} {
		scene(t, err.Error(), func(t *testing.T, h *host, dir string) {
			leftWith(t, h, dir, ".1.gz top one last")
			h.recallErr = err
			h.open(dir, logs).has("top", "one", "new")
			if contains(h.said(), "a.log.1.gz") != (later == "") || !contains(h.said(), "WARN") {
				t.Error(h.said())
			}
			h.until("an answer", func() bool { h.recallErr = nil; return true })
			elapse(10 * time.Second)
			h.has(strings.Fields("top one new " + later)...)
		})
	}
}

// archive replaces a.log as logback does: the archive has the time of its compression.
func archive(t *testing.T, dir, name string) {
	text, err := os.ReadFile(dir + "/a.log")
	must(t, err)
	nextTick(t)
	put(t, dir, name, gz(t, string(text)))
	must(t, os.Remove(dir+"/a.log"))
}

func TestALogThatIsCompressedAtOnceGivesEachLineOnce(t *testing.T) {
	for seed := range uint64(20) {
		scene(t, fmt.Sprint(seed), func(t *testing.T, h *host, dir string) {
			random, want := rand.New(rand.NewPCG(seed, 0)), []string{"first"}
			path := put(t, dir, "a.log", "first\n")
			h.open(dir, logs).has(want...)
			for i := range 30 {
				restarts := random.IntN(5) == 0
				if elapse(0); restarts {
					h.close()
				}
				if random.IntN(2) == 0 {
					archive(t, dir, fmt.Sprintf("a.log.2027-01-02.%d.gz", i))
					elapse(time.Duration(random.IntN(4)/3) * time.Second) // a look finds no log
					put(t, dir, "a.log", "")
				}
				add(t, path, fmt.Sprintln(i))
				if want = append(want, fmt.Sprint(i)); restarts {
					h.open(dir, logs)
				}
				h.grant(int64(random.IntN(2)) << 30)
				elapse([]time.Duration{0, 0, time.Second, 15 * time.Second}[random.IntN(4)])
			}
			h.grant(1 << 30)
			h.has(want...)
			if h.arrivedInOrder(want...); contains(h.said(), "WARN") {
				t.Error(h.said())
			}
		})
	}
}

func TestHistoryThatCountsUpStaysUnread(t *testing.T) {
	for _, suffix := range []string{"", ".gz"} {
		scene(t, "a.log.1"+suffix, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log", "ancient\n")
			rotateTo(t, dir, "a.log.1"+suffix)
			nextTick(t)
			put(t, dir, "a.log", "one\n")
			h.open(dir, logs).has("one")
			h.close()
			rotateTo(t, dir, "a.log.2"+suffix)
			touch(t, dir, "a.log.1"+suffix, -1)
			put(t, dir, "a.log", "new\n")
			h.open(dir, logs).has("one", "new")
		})
	}
}

func TestAnArchiveKeepsAStreamWhoseWritesAreOnTheirWay(t *testing.T) {
	scene(t, "when the source is opened anew", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz top one last", ".1.gz middle")
		h.unconfirmed = true
		h.open(dir, logs).has("top", "one", "last", "middle", "new")
	})
}

func TestFilesAreFollowedWhileTheSinkIsAsked(t *testing.T) {
	scene(t, "and keep their order", func(t *testing.T, h *host, dir string) {
		leftWith(t, h, dir, ".2.gz top one last", ".1 plain")
		h.recalling = make(chan struct{})
		h.open(dir, logs).has("top", "one")
		for _, line := range []string{"newer\n", "newest\n"} {
			must(t, os.Remove(dir+"/a.log"))
			put(t, dir, "a.log", line)
			elapse(2 * time.Second)
		}
		close(h.recalling)
		add(t, dir+"/a.log", "soon\n")
		want := strings.Fields("top one last plain new newer newest soon")
		h.has(want...)
		h.arrivedInOrder(want...)
	})
}

func TestAnArchiveWithAWrongChecksumGivesNoLines(t *testing.T) {
	for suffix, fromEnd := range map[string]int{".gz": 5, ".bz2": 2, ".xz": 25, ".zip": 53, ".lz4": 2} {
		scene(t, suffix, func(t *testing.T, h *host, dir string) {
			leftWith(t, h, dir)
			damaged := []byte(packers[suffix](t, "top\none\n"+strings.Repeat("garbled\n", 1<<14)))
			damaged[len(damaged)-fromEnd]++
			put(t, dir, "a.log.1"+suffix, string(damaged))
			if h.open(dir, logs).has("top", "one", "new"); !contains(h.said(), "cannot be read to its end") || !contains(h.said(), "checksum") {
				t.Error(h.said())
			}
		})
	}
}
