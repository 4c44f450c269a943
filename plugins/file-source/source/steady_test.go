package source

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestALogThatIsRenamedDuringTheFirstLookIsNoneOfItsRotations(t *testing.T) {
	for name, c := range map[string]struct {
		missed int
		warns  bool
	}{
		"a backlog is read in order": {3, false},
		"one too long is named":      {recentRotations + 1, true},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			l := stalled(t, h, dir)
			l.play("-" + strings.Repeat("RW", c.missed))
			put(t, dir, "z.log", "")
			rotate := sync.OnceFunc(func() { l.play("RWRW") })
			h.tune = func(s *Source) {
				s.openFile = func(path string) (*os.File, error) {
					if strings.HasSuffix(path, "z.log") {
						rotate()
					}
					return os.Open(path)
				}
			}
			h.open(dir, logs)
			elapse(2 * bannerPatience)
			h.grant(1 << 40)
			if elapse(3 * time.Second); contains(h.said(), unreadWarning) != c.warns {
				t.Fatalf("want a warning: %t\n%s", c.warns, h.said())
			}
			if !c.warns {
				h.arrivedInOrder(l.lines...)
			}
		})
	}
}

func TestRotationsWithinOneTickGoByTheirNames(t *testing.T) {
	for scheme, name := range map[string]func(int) string{
		"numbered": func(i int) string { return fmt.Sprint("a.log.", 12-i) },
		"dated":    func(i int) string { return fmt.Sprint("a.log-", 20260101+i) },
	} {
		scene(t, scheme, func(t *testing.T, h *host, dir string) {
			want := shortLines("a", 12)
			put(t, dir, name(0), "from before the first start\n")
			touch(t, dir, name(0), 0)
			for i, line := range want {
				if i > 0 {
					move(t, dir, "a.log", name(i))
				}
				put(t, dir, "a.log", line+"\n")
				if touch(t, dir, "a.log", 0); i == 0 {
					h.open(dir, logs).has(line)
				}
			}
			h.has(want...)
			h.arrivedInOrder(want...)
		})
	}
}

func TestRotationsAreListedUntilTheyRest(t *testing.T) {
	for name, moves := range map[string]int{"at once": 0, "after two more": 2, "never": maxSurveys} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			put(t, dir, "a.log.1", "one\n")
			s := &scanner{reader: h.open(dir, logs).reader.(*reader), pins: pins{most: 20, inPlace: map[*place]struct{}{}}}
			defer s.pins.close()
			s.layout = newLayout(s.set)
			calls := 0
			s.steadily(&place{name: "a.log"}, newSurvey(), func(all []rotation) {
				s.pins.keepRotation(s.rotationAs("a.log", all[0]))
				if calls++; calls <= moves {
					move(t, dir, fmt.Sprint("a.log.", calls), fmt.Sprint("a.log.", calls+1))
				}
			})
			if calls != min(moves+1, maxSurveys) || len(s.pins.departed) != 1 || contains(h.said(), "too fast") != (moves == maxSurveys) {
				t.Errorf("%d calls, %d pins:\n%s", calls, len(s.pins.departed), h.said())
			}
		})
	}
}

// The writer and the scanner race, so each run sees other moments.
func TestBurstsOfRotationsGiveEveryLineOnce(t *testing.T) {
	t.Parallel()
	h, dir := newHost(t), t.TempDir()
	lines := shortLines("a", 121)
	put(t, dir, "a.log", lines[0]+"\n")
	h.open(dir, `,"pattern":"*.log"`)
	await := func(n int) {
		h.until(fmt.Sprint(n, " lines"), func() bool { return slices.Equal(slices.Sorted(slices.Values(h.arrived)), lines[:n]) })
	}
	for n := 1; n < len(lines); n++ {
		if n%20 == 1 {
			await(n)
		}
		for i := n - 1; i > 0; i-- {
			move(t, dir, fmt.Sprint("a.log.", i), fmt.Sprint("a.log.", i+1))
		}
		move(t, dir, "a.log", "a.log.1")
		put(t, dir, "a.log", lines[n]+"\n")
	}
	await(len(lines))
}

func TestALogThatIsAHardLinkHidesNoRotation(t *testing.T) {
	scene(t, "one got a late line", func(t *testing.T, h *host, dir string) {
		old := put(t, dir, "a.log.20260101", "one\n")
		must(t, os.Link(old, dir+"/a.log"))
		h.open(dir, logs).has("one")
		h.close()
		must(t, os.Remove(dir+"/a.log"))
		must(t, os.Link(put(t, dir, "a.log.20260102", "new\n"), dir+"/a.log"))
		nextTick(t)
		add(t, old, "late\n")
		h.open(dir, logs).has("one", "late", "new")
	})
}
