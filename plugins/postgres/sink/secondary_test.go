//go:build services

package sink

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/twg-io/twg/sdk"
)

// A span without an epoch is not for this sink to gate: rows, once each, and a
// note that they are there; whoever has the stream's epoch does not matter.
func TestSpansWithoutAnEpoch(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	bare := func(from, next int64) *sdk.Batch {
		b := span(t, sdk.Epoch{}, from, next)
		b.Cursors = []sdk.Cursor{{Stream: streamA, Position: next, Token: []byte("c")}}
		return b
	}
	ses := r.open(s)
	ses.deliver(bare(0, 10), bare(20, 30), bare(5, 25), bare(0, 10))
	left := bare(0, 40)
	left.Rows = []sdk.RowRange{{From: 30, To: 40}} // the lane's coverage has the others
	ses.deliver(left)
	if r.rows() != 40 {
		t.Errorf("%d rows", r.rows())
	}
	if n := r.number("select (select count(*) from _twg.coverage where lane <> '') + (select count(*) from _twg.cursors) + (select count(*) from _twg.backends)"); n != 0 {
		t.Errorf("%d notes were made", n)
	}
	if got := r.own(s); got != held(0, 40) || r.held(s, streamA) != got {
		t.Errorf("it holds %s, and as a gate it would hold %s", got, r.held(s, streamA))
	}
	// The same table gates another pipeline: what is written beside it is found
	// to be there.
	e := r.acquire(s, "gate", streamA)[0]
	ses.deliver(bare(40, 50))
	gate := r.open(r.sink())
	gate.deliver(span(t, e, 0, 60))
	ses.deliver(bare(55, 70))
	if r.rows() != 70 || r.held(s, streamA) != held(0, 60) || r.own(s) != held(0, 70) {
		t.Errorf("%d rows, held %s, all in all %s", r.rows(), r.held(s, streamA), r.own(s))
	}
}

// own is what the table says that it holds of a stream that it does not gate.
func (r *rig) own(s *Sink) string {
	r.t.Helper()
	got, err := s.Held(context.Background(), []sdk.Stream{streamA})
	r.fatal(err)
	return fmt.Sprint(got[0].Set.Held())
}

// A table that was emptied or replaced says that it holds nothing, one that was
// only rewritten keeps what it has, and what was restored is as old as its rows.
func TestATableThatLostItsRowsSaysSo(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		by   string
		want string
	}{
		"truncated":  {"truncate raw", held()},
		"made again": {"drop table raw", held()},
		"copied":     {"create table other (like raw including all); insert into other select * from raw where position < 5; drop table raw; alter table other rename to raw", held()},
		"rewritten":  {"vacuum full raw", held(0, 20)},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t, shared)
			ses := r.open(r.sink())
			ses.deliver(span(t, sdk.Epoch{}, 0, 20))
			connected := r.sink()
			r.own(connected)
			r.exec(c.by)
			if got := r.own(connected); got != c.want {
				t.Errorf("on a connection from before, it says that it holds %s, want %s", got, c.want)
			}
			if seq := ses.send(span(t, sdk.Epoch{}, 20, 30)); ses.failure() == nil || len(ses.said(seq)) > 0 {
				t.Errorf("a session over another table than before goes on: %v", ses.said(seq))
			}
			s := r.sink()
			if got := r.own(s); got != c.want {
				t.Errorf("it says that it holds %s, want %s", got, c.want)
			}
			r.open(s).deliver(span(t, sdk.Epoch{}, 0, 30))
			if r.own(s) != held(0, 30) || r.rows() != 30 {
				t.Errorf("filled again: %s, %d rows", r.own(s), r.rows())
			}
		})
	}
}

// Intervals that sessions leave side by side are joined, also while somebody
// writes.
func TestOwnCoverageStaysSmall(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	ses := r.open(s)
	for p := int64(0); p < 200; p += 2 { // none continues the one before
		ses.deliver(span(t, sdk.Epoch{}, 199-p, 200-p), span(t, sdk.Epoch{}, 198-p, 199-p))
	}
	if n := r.number("select count(*) from _twg.coverage"); n < 100 {
		t.Fatalf("%d intervals: nothing to join", n)
	}
	writing := r.open(r.sink())
	var wg sync.WaitGroup
	wg.Go(func() {
		for p := int64(200); p < 300; p++ {
			writing.deliver(span(t, sdk.Epoch{}, p, p+1))
		}
	})
	if got := r.own(s); !strings.HasPrefix(got, "[{0 2") {
		t.Errorf("it holds %s", got)
	}
	wg.Wait()
	if got, n := r.own(s), r.number("select count(*) from _twg.coverage"); got != held(0, 300) || n > 5 {
		t.Errorf("it holds %s in %d intervals", got, n)
	}
}

// Rows that the table will never take are answered by position; the others of
// the batch land.
func TestRefusedRowsWithoutAnEpoch(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	s := r.sink()
	r.open(s)
	r.exec(`alter table raw add constraint no_sevens check (convert_from(value, 'UTF8') !~ '7')`)
	ses := r.open(s)
	seq := ses.send(batchOf(t, piece{stream: streamA, next: 40}, piece{stream: streamB, next: 6}))
	out := ses.answer(seq, 2)
	var refused []int64
	for _, x := range out[0].Rejected {
		refused = append(refused, x.Position)
	}
	if kinds(out) != "rejected durable" || fmt.Sprint(refused) != "[7 17 27 37]" || !strings.Contains(out[0].Reason, "no_sevens") || r.rows() != 42 {
		t.Errorf("%+v, %d rows", out, r.rows())
	}
	ses.deliver(span(t, sdk.Epoch{}, 0, 7), span(t, sdk.Epoch{}, 8, 17)) // and it goes on
	r.exec("alter table raw drop constraint no_sevens")
	ses.deliver(span(t, sdk.Epoch{}, 0, 40)) // repaired
	if r.rows() != 46 {
		t.Errorf("%d rows", r.rows())
	}
}

// The live lane and recovery write to one table at once, partly the same rows.
func TestLiveAndRecoveryAtOnce(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	r.set = `,"connections":2`
	var wg sync.WaitGroup
	for k := range 3 {
		ses := r.open(r.sink())
		wg.Go(func() {
			var seqs []uint64
			for p := int64(0); p < 8000; p += 400 {
				at := p
				if k == 1 { // the other way round
					at = 7600 - p
				}
				seqs = append(seqs, ses.send(batchOf(t, piece{stream: streamA, from: at, next: at + 400}, piece{stream: streamB, from: at, next: at + 400})))
			}
			for _, seq := range seqs {
				if got := kinds(ses.answer(seq, 2)); got != "durable durable" {
					t.Errorf("writer %d: %s", k, got)
				}
			}
		})
	}
	wg.Wait()
	if r.rows() != 16_000 {
		t.Errorf("%d rows", r.rows())
	}
}
