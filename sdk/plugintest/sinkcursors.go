package plugintest

import (
	"bytes"

	"github.com/twg-io/twg/sdk"
)

func sinkCursors(r *sinkRig) {
	s := r.open()
	s.deliver(r.withCursor(0, 10))
	r.hasCursor(10)
	s.deliver(r.withCursor(20, 30)) // what lies before it has not come
	r.hasCursor(10)
	s.deliver(r.withCursor(10, 20))
	r.hasCursor(30)
	r.restart()
	r.hasCursor(30)
}

func sinkCursorAlone(r *sinkRig) {
	s := r.open()
	s.deliver(r.full(streamA, 0, 10))
	s.deliver(r.withCursor(10, 10))
	r.restart()
	r.hasCursor(10)
	if end := r.covered(streamA).End(); end != 10 {
		failf("the coverage ends at %d, want 10", end)
	}
}

// withCursor makes a batch of streamA with a cursor at its end.
func (r *sinkRig) withCursor(from, next int64) *sdk.Batch {
	b := r.full(streamA, from, next)
	b.Cursors = []sdk.Cursor{{Stream: streamA, Position: next, Token: []byte{byte(next)}}}
	return b
}

func (r *sinkRig) hasCursor(at int64) {
	ctx, cancel := soon()
	defer cancel()
	got, err := r.store().Cursors(ctx, []sdk.Stream{streamA})
	must(err, "read cursors")
	if len(got) != 1 || got[0].Position != at || !bytes.Equal(got[0].Token, []byte{byte(at)}) {
		failf("cursors %+v, want the one of position %d", got, at)
	}
}
