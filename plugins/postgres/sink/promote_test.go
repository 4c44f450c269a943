//go:build services

package sink

import (
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestAGateThatReturnsHasItsRowsButNoStaleCursor(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	gated := span(t, r.acquire(s, "one", streamA)[0], 0, 10)
	gated.Cursors = []sdk.Cursor{{Stream: streamA, Position: 10, Token: []byte("old")}}
	r.open(s).deliver(gated, span(t, sdk.Epoch{}, 10, 20))
	r.acquire(s, "two", streamA)
	if cursors, err := s.Cursors(t.Context(), []sdk.Stream{streamA}); err != nil || len(cursors) > 0 || r.held(s, streamA) != held(0, 20) {
		t.Errorf("held %s, cursors %v: %v", r.held(s, streamA), cursors, err)
	}
	r.exec("delete from _twg.coverage where lane = 'raw'")
	if r.acquire(s, "three", streamA); r.held(s, streamA) != held() {
		t.Errorf("%s would not be read again", r.held(s, streamA))
	}
}
