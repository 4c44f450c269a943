//go:build services

package sink

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Round trips cost next to nothing on loopback, and most of the time at a distance.

// viaProxy sends r's later connections through one.
func (r *rig) viaProxy(t *testing.T) *proxy {
	p := newProxy(t, shared.Addr())
	r.dsn = p.dsn(r.dsn)
	return p
}

func (p *proxy) wantTrips(t *testing.T, most int64, what string, f func()) {
	t.Helper()
	before := p.trips.Load()
	f()
	if n := p.trips.Load() - before; n == 0 || n > most {
		t.Errorf("%s took %d round trips, want at most %d", what, n, most)
	}
}

func TestRoundTripsOfARawSession(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	p := r.viaProxy(t)
	s := r.sink()
	e := r.acquire(s, "one", streamA)[0]
	var ses *session
	p.wantTrips(t, 15, "opening", func() { ses = r.open(s) })
	ses.deliver(span(t, e, 0, 5))
	ses.deliver(span(t, e, 5, 10))
	p.wantTrips(t, 2, "a transaction", func() { ses.deliver(span(t, e, 10, 15)) })
}

// Every stream has two spans. Those of every third, the first and the last among them, have no rows.
func TestRoundTripsOfReplayingManyStreams(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	p := r.viaProxy(t)
	s, streams := r.sink(), make([]sdk.Stream, 601)
	for i := range streams {
		streams[i] = sdk.Stream{Topic: `"{a,\b}`, Partition: int32(i)}
	}
	var windows []sdk.Window
	var low, high []piece
	var want []string
	for i, e := range r.acquire(s, "one", streams...) {
		k, n := streams[i], int64(i%3)
		low, high = append(low, piece{k, e, 0, 3, append([]frame.Record{}, plain(0, n)...)}), append(high, piece{k, e, 5, 9, append([]frame.Record{}, plain(5, 5+n)...)})
		windows, want = append(windows, sdk.Window{Stream: k, Next: 8}), append(want, fmt.Sprint(i, 0, 3, n), fmt.Sprint(i, 5, 8, n))
	}
	r.open(s).deliver(batchOf(t, low...), batchOf(t, high...))
	r.replay(s, streams[1], 0, 1) // connects
	p.wantTrips(t, 7, "the replay", func() {
		if got := r.batchesOf(s, windows); !slices.Equal(got, want) {
			t.Errorf("got %q\nwant %q", got, want)
		}
	})
}

// batchesOf has each batch's partition, span and number of records.
func (r *rig) batchesOf(s *Sink, windows []sdk.Window) (out []string) {
	_, err := s.ReplayWindows(r.t.Context(), windows, func(b *sdk.Batch) error {
		out = append(out, fmt.Sprint(b.Spans[0].Stream.Partition, b.Spans[0].From, b.Spans[0].Next, b.Frame.NumRecords()))
		return nil
	})
	r.fatal(err)
	return out
}

func TestRoundTripsOfReplayingManyRows(t *testing.T) {
	t.Parallel()
	r := newRig(t, shared)
	p := r.viaProxy(t)
	s := r.sink()
	r.open(s).fill(streamA, r.acquire(s, "one", streamA)[0], 30_000, 1)
	r.replay(s, streamA, 0, 1)
	p.wantTrips(t, 6, "the replay", func() { r.replay(s, streamA, 0, 30_000) })
}

// withTables gives r the tables t0, t1 and so on.
func (r *typedRig) withTables(n int) {
	r.table, r.contracts = "{contract}", slices.Repeat(r.contracts, n)
	for i := range r.contracts {
		r.contracts[i].Name = fmt.Sprint("t", i)
	}
}

// writeToAll puts the key n into each table, as the stream's nth such batch.
func (h *typedHost) writeToAll(n int) {
	h.t.Helper()
	var events []event
	for i := range h.contracts {
		events = append(events, put(n, i).of(i))
	}
	h.write(int64(n*len(events)), events...)
}

func TestRoundTripsOfManyTables(t *testing.T) {
	const tables = 20
	other := sdk.Stream{Topic: streamA.Topic, Partition: 9}
	for mode, perTable := range map[string]int64{"append": 19, "upsert": 29} {
		t.Run(mode, func(t *testing.T) {
			r := newTypedRig(t, mode)
			r.withTables(tables)
			r.set = `,"connections":2`
			p := r.viaProxy(t)
			var h *typedHost
			p.wantTrips(t, 100+tables*perTable, "starting", func() { h = r.start(streamA, other) })
			h.on(other).write(0, event{})
			p.wantTrips(t, 25+tables*4, "the second connection's first rows", func() { h.writeToAll(0) })
			h.writeToAll(1)
			p.wantTrips(t, 3, "a row for each table", func() { h.writeToAll(2) })
			for i := range tables {
				r.want(fmt.Sprint("select id, amount from t", i, " order by 1"), fmt.Sprintf("0|%d 1|%[1]d 2|%[1]d", i))
			}
		})
	}
}
