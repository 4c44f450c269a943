package source

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

func (h *host) beginWait(w sdk.Wait) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.waits[w.Key] = w
	h.notify()
}

func (h *host) endWait(key string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.waits, key)
	h.notify()
}

func hasAll(text string, parts ...string) bool {
	return !slices.ContainsFunc(parts, func(p string) bool { return !strings.Contains(text, p) })
}

// untilWaiting returns the wait whose reason has all the parts. The source must
// not fail before.
func (h *host) untilWaiting(parts ...string) (found sdk.Wait) {
	h.t.Helper()
	h.until(fmt.Sprintf("wait for %q", parts), func() bool {
		for _, found = range h.waits {
			if hasAll(found.Reason, parts...) {
				return true
			}
		}
		return len(h.failed) > 0
	})
	h.wantNoFailure()
	return found
}

// untilCalm waits until the source waits for nothing.
func (h *host) untilCalm() {
	h.t.Helper()
	h.until("end of all waits", func() bool { return len(h.waits) == 0 })
	h.wantNoFailure()
}

func (h *host) wantNoFailure() {
	h.t.Helper()
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.failed) > 0 {
		h.t.Fatalf("the source failed: %v", h.failed)
	}
}

func (h *host) untilFailure(kind sdk.Kind, parts ...string) error {
	h.t.Helper()
	h.until("failure", func() bool { return len(h.failed) > 0 })
	err := h.failed[0]
	if sdk.KindOf(err) != kind || !hasAll(err.Error(), parts...) {
		h.t.Errorf("%q is %s, want it %s and to name %q", err, sdk.KindOf(err), kind, parts)
	}
	return err
}

func TestWaitsOfAKindAreToldAsOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var ws waits
		h := newHost(t)
		go ws.report(t.Context(), waitListener{h.beginWait, h.endWait})
		first, second := subject{waitFetch, partition{"t", 0}}, subject{waitFetch, partition{"t", 1}}
		end := time.Now().Add(time.Hour)
		ws.note(first, wait{reason: "first", limit: time.Hour})
		ws.note(subject{kind: "brief"}, wait{grace: time.Second})
		ws.note(subject{kind: "over"}, wait{matters: func() bool { return false }})
		h.untilWaiting("first")
		ws.note(second, wait{reason: "second"})
		if w := h.untilWaiting("first; 1 more"); !w.Until.Equal(end) || len(h.waits) != 1 {
			t.Errorf("waits %v, want one, until %v", h.waits, end)
		}
		ws.end(first)
		h.untilWaiting("second")
		h.untilCalm() // nobody has noted it again
	})
}
