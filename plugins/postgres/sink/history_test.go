//go:build services

package sink

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
)

func TestAForgottenStreamIsClaimedAgain(t *testing.T) {
	const files = maxStates * 5 / 4 // each of two connections gets fewer than maxStates
	for _, connections := range []int{1, 2} {
		r := newRig(t, shared)
		r.set = fmt.Sprint(`,"connections":`, connections)
		s := r.sink()
		ses, epoch := r.open(s), r.acquire(s, "host", streamA)[0]
		ses.deliver(span(t, epoch, 0, 10))
		r.writeFiles(s, ses, files)
		r.exec("delete from _twg.backends")
		ses.deliver(span(t, epoch, 5, 20))
		if got, rows := r.held(s, streamA), r.rows(); got != held(0, 20) || rows != files+20 {
			t.Errorf("%d connections: held %s and %d rows", connections, got, rows)
		}
		if n := r.number("select count(*) from _twg.backends"); n != 1 {
			t.Errorf("%d connections: %d streams were claimed again, want the one", connections, n)
		}
	}
}

// writeFiles writes one row of each of n streams.
func (r *rig) writeFiles(s *Sink, ses *session, n int) {
	streams, pieces := make([]sdk.Stream, n), make([]piece, n)
	for i := range streams {
		streams[i] = sdk.Stream{Cluster: "c", Topic: string(rune('\u4e00' + i)), Partition: streamA.Partition}
	}
	for i, epoch := range r.acquire(s, "host", streams...) {
		pieces[i] = piece{stream: streams[i], epoch: epoch, next: 1}
	}
	ses.deliver(batchOf(r.t, pieces...))
}

func TestListingReadsFewRowsForEachStream(t *testing.T) {
	const streams = 1002
	for name, analyzeAt := range map[string]int{"without statistics": 0, "with those of a few streams": 2, "with those of all": streams} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			s := r.sink()
			ses := r.open(s)
			use := func(from, next int) {
				if r.useStreams(s, ses, from, next-from); next == analyzeAt {
					r.exec("analyze")
				}
			}
			use(0, 2)
			for range 8 { // from the sixth call, the server may keep a plan
				r.wantPages(s, sdk.StreamQuery{Lacking: "new", Limit: 1}, 1, 1)
			}
			use(2, streams)
			r.wantPages(s, sdk.StreamQuery{Lacking: "copy", Limit: 1})
			r.wantPages(s, sdk.StreamQuery{Lacking: "new", Limit: 501}, 501, 501)
			r.wantPages(s, sdk.StreamQuery{Limit: 10}, append(slices.Repeat([]int{10}, 100), 2)...)
			if n := r.rowsReadInStore(2*streams) / streams; n > 60 {
				t.Errorf("%d rows were read for each stream", n)
			}
		})
	}
}

func (r *rig) wantPages(s *Sink, q sdk.StreamQuery, sizes ...int) {
	r.t.Helper()
	var got []int
	for page, err := range sdk.StreamPages(r.t.Context(), s, q) {
		r.fatal(err)
		got = append(got, len(page))
	}
	if !slices.Equal(got, sizes) {
		r.t.Errorf("%+v gave pages of %v, want %v", q, got, sizes)
	}
}
