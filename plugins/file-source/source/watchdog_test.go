package source

import (
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
)

// pending lets the watchdog look twice, and returns the reasons of the pending topics.
func (h *host) pending() (reasons string) {
	elapse(2*watchEvery + time.Second)
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, t := range h.topics {
		if t.Presence == sdk.TopicPending {
			reasons += t.Reason
		}
	}
	return reasons
}

func TestAMountThatIsAwayIsTold(t *testing.T) {
	for reason, open := range map[string]func(*host, string) (mend func()){
		"not connected": func(h *host, dir string) func() { return openFailing(h, dir, "list", syscall.ENOTCONN, "") },
		"does not answer": func(h *host, dir string) func() {
			thawed := make(chan struct{})
			h.readDir = func(path string) ([]os.DirEntry, error) { <-thawed; return os.ReadDir(path) }
			put(h.t, dir, "a.log", "one\n")
			h.open(dir, logs)
			return func() { close(thawed) }
		},
	} {
		scene(t, reason, func(t *testing.T, h *host, dir string) {
			mend := open(h, dir)
			away := h.pending()
			mend()
			if back := h.pending(); !contains(away, reason) || back != "" {
				t.Errorf("while away: %q; afterwards: %q", away, back)
			}
			h.has("one")
		})
	}
}

func TestASlowOrRareLookIsNoOutage(t *testing.T) {
	scene(t, "of many directories", func(t *testing.T, h *host, dir string) {
		for i := range 10 {
			put(t, dir, fmt.Sprint(i, "/other"), "")
		}
		h.readDir = func(path string) ([]os.DirEntry, error) { rest(t.Context(), 3*time.Second); return os.ReadDir(path) }
		h.open(dir, `,"pattern":"*/a.log","poll_interval":"1h"`)
		for range 6 {
			if reason := h.pending(); reason != "" {
				t.Error(reason)
			}
		}
	})
}
