package source

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

// restartRun starts the only stream again, as a host does after a rollback.
func (h *host) restartRun() {
	h.mu.Lock()
	start := h.begin(h.runs[h.lastRun].assigned)
	h.mu.Unlock()
	if err := h.reader.Start(h.t.Context(), []sdk.Start{start}); err != nil {
		h.t.Fatal(err)
	}
}

func TestATurnThatIsInterruptedInTheCopyLosesNothing(t *testing.T) {
	for name, first := range map[string]string{"begins as before": "banner", "begins otherwise": "other"} {
		for how, interrupt := range map[string]func(*host, string){
			"a new run": func(h *host, _ string) { h.restartRun() },
			"a stop":    func(h *host, dir string) { h.close(); elapse(0); h.open(dir, logs) },
		} {
			scene(t, name+", "+how, func(t *testing.T, h *host, dir string) {
				put(t, dir, "a.log", "banner\none\n")
				h.open(dir, logs).has("banner", "one")
				h.grant(0)
				put(t, dir, "a.log.1", "banner\none\ntwo\n")
				put(t, dir, "a.log", first+"\n")
				h.has("banner", "one")
				interrupt(h, dir)
				h.has("banner", "one")
				if len(h.gaps) > 0 {
					t.Errorf("before the copy was read: %v", h.gaps)
				}
				h.grant(1 << 40)
				h.has("banner", "one", "two", first)
			})
		}
	}
}
