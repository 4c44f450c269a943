package sinkkit

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/twg-io/twg/sdk"
)

// host notes what a session tells it.
type host struct {
	mu     sync.Mutex
	events []string
}

func (h *host) note(format string, args ...any) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.events = append(h.events, fmt.Sprintf(format, args...))
}

func (h *host) session() sdk.Session {
	return sdk.Session{
		Report: func(r sdk.Receipt) {
			for _, o := range r.Outcomes {
				h.note("%d %s", r.Seq, o.Kind)
			}
		},
		Flushed: func(seq uint64) { h.note("flushed %d", seq) },
		Fail:    func(err error) { h.note("failed: %v", err) },
	}
}

// want compares the events since its last call.
func (h *host) want(t *testing.T, want string) {
	t.Helper()
	synctest.Wait()
	h.mu.Lock()
	defer h.mu.Unlock()
	if got := strings.Join(h.events, ", "); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	h.events = nil
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// sized is a typed batch with a small frame, and tables of so many KiB.
func sized(t *testing.T, seq uint64, rows, kib int64) *sdk.Batch {
	var positions []int64
	for p := range rows {
		positions = append(positions, p)
	}
	b := frameBatch(t, positions, nil, sdk.Span{Stream: streamX, Next: rows})
	b.Seq, b.Typed = seq, &sdk.Typed{Tables: []sdk.TableRows{{Arrow: make([]byte, kib<<10)}}}
	return b
}
