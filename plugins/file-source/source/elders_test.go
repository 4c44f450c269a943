package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func (h *host) arrivedInOrder(want ...string) {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if !slices.Equal(h.arrived, want) {
		h.t.Errorf("the lines came as %.12q", h.arrived)
	}
}

func (h *host) grant(credit int64) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.credit = credit
	h.notify()
}

func TestALogKeepsItsOrderBehindASlowSink(t *testing.T) {
	for name, pins := range map[string]int{"kept open": 10, "found by name": 0} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.limits.FrameRecords, h.tune = 1, func(s *Source) { s.mostPins = pins }
			path, lines := put(t, dir, "a.log", "first\n"), []string{"first"}
			h.open(dir, logs).has(lines...)
			h.grant(0)
			for generation := range 3 {
				for i := range 50 {
					lines = append(lines, fmt.Sprint(generation, "-", i))
				}
				add(t, path, strings.Join(lines[len(lines)-50:], "\n")+"\n")
				elapse(2 * time.Second)
				move(t, dir, "a.log", fmt.Sprint("a.log-2026010", generation))
				put(t, dir, "a.log", "")
			}
			elapse(2 * time.Second)
			h.grant(1 << 40)
			h.has(lines...)
			h.arrivedInOrder(lines...)
		})
	}
}

func TestLogsThatFillTheHostDoNotWaitForTheirRotations(t *testing.T) {
	scene(t, "three logs, room for two", func(t *testing.T, h *host, dir string) {
		h.mostHeld = 2
		var lines []string
		for _, generation := range []string{"old", "new"} {
			for _, name := range []string{"a", "b", "c"} {
				lines = append(lines, name+generation)
				put(t, dir, name+".log", name+generation+"\n")
			}
			h.open(dir, logs)
			elapse(time.Minute)
			h.has(lines...)
			h.close()
			for _, name := range []string{"a", "b", "c"} {
				lines = append(lines, name+generation+"-rest")
				add(t, dir+"/"+name+".log", name+generation+"-rest\n")
				move(t, dir, name+".log", name+".log.1")
			}
		}
	})
}

func TestFinishedEldersAreForgotten(t *testing.T) {
	scene(t, "renamed", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		h.open(dir, logs).has("one")
		move(t, dir, "a.log", "a.log.1")
		elapse(time.Minute)
		files := h.reader.(*reader).table
		files.locked(func() {
			if len(files.elders) > 0 {
				t.Errorf("%d names are remembered", len(files.elders))
			}
		})
	})
}
