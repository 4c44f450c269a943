package pipeline

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/ledger"
)

// This file is raw's store as a host calls it: epochs, coverage, floors and
// what is replayed. Each call is a transaction that is synced when it is made.

// store does f where raw's machine is on.
func (r simRaw) store(ctx context.Context, op, lane string, f func()) error {
	return r.try(ctx, op, lane, func() error { f(); return nil })
}

// try is store for what the store may refuse.
func (r simRaw) try(ctx context.Context, op, lane string, f func() error) error {
	return r.h.call(ctx, op+lane, func() error {
		if r.h.s.rawIsDown() {
			return errNoDatabase
		}
		return f()
	})
}

func (r simRaw) Acquire(ctx context.Context, owner string, ks []sdk.Stream) (out []sdk.Acquired, _ error) {
	err := r.try(ctx, "acquire", "", func() (err error) {
		if r.h.s.mem != nil {
			out, err = r.h.disk().Acquire(ctx, owner, ks)
		} else {
			out, err = r.h.s.tx().Acquire(owner, ks)
		}
		for _, a := range out {
			r.h.s.acquire(r.h.s.stream(a.Stream), r.h.name, a.Epoch)
		}
		return err
	})
	return out, err
}

// acquire notes an epoch that was issued. The lock is held.
func (s *sim) acquire(p *simStream, who string, e sdk.Epoch) {
	if e.Number != p.epoch.Number+1 {
		s.wrong("INV6: epoch %d of %s was issued after %d", e.Number, p.name, p.epoch.Number)
	}
	p.epoch, p.holder, p.from = e, who, p.cov.FirstHole()
	p.book(ledger.Delta{Epoch: e, Owner: who})
	s.step("acquired", who, p, p.from, 0)
}

func (r simRaw) Coverage(ctx context.Context, lane string, ks []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return consult(ctx, r, "coverage", lane, func(store sdk.RecoveryStore) ([]sdk.StreamCoverage, error) { return store.Coverage(ctx, lane, ks) })
}

func (r simRaw) Cursors(ctx context.Context, ks []sdk.Stream) (out []sdk.Cursor, _ error) {
	err := r.store(ctx, "cursors", "", func() { out = r.h.s.tx().Cursors(ks) })
	return out, err
}

func (r simRaw) Record(ctx context.Context, lane string, rs []sdk.CoverageRecord) error {
	s := r.h.s
	return r.try(ctx, "record", lane, func() error {
		before := s.tx().Floors(lane, recordedStreams(rs))
		_, err := decide(r.h, func(store sdk.RecoveryStore) (any, error) { return nil, store.Record(ctx, lane, s.bentRecords(rs)) })
		switch {
		case err == nil:
			for i, c := range rs {
				s.recorded(r.h.name, lane, c, before[i].Live)
			}
		case sdk.KindOf(err) == sdk.KindFenced:
			s.step("record fenced", r.h.name, nil, 0, 0)
		case sdk.KindOf(err) == sdk.KindRejected:
			s.wrong("%s records what no store takes: %v", r.h.name, err)
		}
		return err
	})
}

func recordedStreams(rs []sdk.CoverageRecord) (out []sdk.Stream) {
	for _, r := range rs {
		out = append(out, r.Stream)
	}
	return out
}

// bentRecords is where the flaw set-aside-lost forgets.
func (s *sim) bentRecords(rs []sdk.CoverageRecord) []sdk.CoverageRecord {
	if s.bug == "set-aside-lost" {
		rs = slices.Clone(rs)
		for i := range rs {
			rs[i].SetAside = nil
		}
	}
	return rs
}

// recorded judges a record that the store has taken. The lock is held.
func (s *sim) recorded(who, lane string, c sdk.CoverageRecord, floorBefore int64) {
	l, p := s.lane(lane), s.byKey[c.Stream]
	if (l == nil || !c.Epoch.IsZero()) && c.Epoch != p.epoch {
		s.wrong("INV6: the store takes a record of %s under a stale epoch", c.Stream)
	}
	if l != nil {
		s.cover(who, l, c, floorBefore)
		return
	}
	for _, v := range c.Void {
		s.void(p, v)
	}
}

// void checks that a void claims only what retention has removed, or what never
// was. The lock is held.
func (s *sim) void(p *simStream, v coverage.Void) {
	s.step("void", v.Reason.String(), p, v.From, v.Next)
	elsewhere := s.pr.kind == cutLogs && v.Reason == coverage.BeforeStart // under the name before
	for pos := max(v.From, p.forced); pos < min(v.Next, p.end) && !elsewhere; pos++ {
		if p.exists(pos) && p.has(p.rows, pos) == 0 {
			s.wrong("[%d,%d) of %s is void (%s), and the record at %d was there to be read", v.From, v.Next, p.name, v.Reason, pos)
			break
		}
	}
	p.cov.AddVoid(v)
}

// cover checks that a lane records only what its sink holds. The lock is held.
func (s *sim) cover(who string, l *simLane, c sdk.CoverageRecord, floorBefore int64) {
	p := s.byKey[c.Stream]
	part := l.part(p)
	for _, i := range c.Lost {
		s.step("taken back", who+"/"+l.name, p, i.From, i.Next)
		if !l.target.restored {
			s.wrong("[%d,%d) of %s is taken back from lane %s, whose target never lost anything", i.From, i.Next, p.name, l.name)
		}
	}
	for _, i := range c.Held {
		s.step("covered", who+"/"+l.name, p, i.From, i.Next)
		for pos := max(i.From, p.base); pos < min(i.Next, p.end); pos++ {
			if p.exists(pos) && p.has(part.rows, pos) == 0 && p.has(p.rows, pos) > 0 && !l.target.hasLost(p, pos) {
				s.wrong("INV8: lane %s covers %d of %s, which is not there", l.name, pos, p.name)
				break
			}
		}
	}
	for _, i := range c.SetAside {
		s.step("set aside", who+"/"+l.name, p, i.From, i.Next)
	}
	if hole := p.cov.FirstHole(); c.LiveFloor > hole {
		s.wrong("the live floor of lane %s is %d of %s, raw has all below %d", l.name, c.LiveFloor, p.name, hole)
	}
	if c.LiveFloor > floorBefore {
		s.step("live floor", who+"/"+l.name, p, floorBefore, c.LiveFloor)
	}
}

func (r simRaw) Streams(ctx context.Context) ([]sdk.Stream, error) {
	return consult(ctx, r, "streams", "", func(store sdk.RecoveryStore) ([]sdk.Stream, error) { return store.Streams(ctx) })
}

func (r simRaw) Floors(ctx context.Context, lane string, ks []sdk.Stream) ([]sdk.Floors, error) {
	return consult(ctx, r, "floors", lane, func(store sdk.RecoveryStore) ([]sdk.Floors, error) { return store.Floors(ctx, lane, ks) })
}

func (simRaw) Prune(context.Context, []sdk.Prune, bool) ([]sdk.Pruned, error) { return nil, nil }

// prune takes rows from raw's beginning: what a secondary lacks only if it is
// asked to. The lock is held.
func (s *sim) prune() {
	if s.mem != nil {
		return // only whole files go: the directory's own tests do that
	}
	p := s.streams[s.roll("conductor", len(s.streams))]
	below := p.cov.FirstHole()
	missing := s.roll("conductor", 4) == 0
	for _, l := range s.wanted {
		if !missing {
			below = min(below, firstMissing(&l.part(p).Set, p.base))
		}
	}
	if below <= p.raw().Floor {
		return
	}
	below = p.raw().Floor + 1 + s.die("conductor").Int64N(below-p.raw().Floor)
	s.step("pruned", "raw", p, p.raw().Floor, below)
	p.gone = max(p.gone, below)
	if s.bug != "floor-after-delete" {
		p.book(p.raw().Pruning(below))
		return
	}
	time.AfterFunc(s.withinLocked("conductor", time.Minute), func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		p.book(p.raw().Pruning(below))
	})
}

// firstMissing is the first position from base on that a set does not hold.
func firstMissing(held *coverage.Set, base int64) int64 {
	return held.Missing(coverage.Interval{From: base, Next: sdk.MaxPosition})[0].From
}

// Replay reads rows one frame at a time; raw may be pruned between them.
func (r simRaw) Replay(ctx context.Context, win sdk.Window, f func(*sdk.Batch) error) (read []sdk.Span, _ error) {
	s, most := r.h.s, int64(4)
	for from := win.From; from < win.Next; {
		next, most2 := min(win.Next, from+most), most*2
		most = min(most2, 500)
		var b *sdk.Batch
		if err := r.store(ctx, "replay", win.Stream.String()+fmt.Sprint(from), func() {
			p := s.byKey[win.Stream]
			b = s.replay(p, from, next)
			s.step("replayed", r.h.name, p, from, next)
		}); err != nil {
			return nil, err
		}
		if b != nil {
			if err := f(b); err != nil {
				return nil, err
			}
			read = append(read, b.Spans...)
			next = b.Spans[0].Next // of what was held there, the first piece
		}
		if s.bug == "replay-skips" && s.n("bug", 20) == 0 {
			next += 3
			read = append(read, sdk.Span{Stream: win.Stream, From: from, Next: min(next, win.Next)})
		}
		from = next
	}
	return read, nil
}

// replay makes a batch of the first piece that raw holds there. The lock is
// held.
func (s *sim) replay(p *simStream, from, next int64) *sdk.Batch {
	held := p.raw().Set.HeldWithin(coverage.Interval{From: from, Next: next})
	if len(held) == 0 {
		return nil
	}
	var fb frame.Builder
	fb.Reset()
	var rec frame.Record
	for pos := held[0].From; pos < held[0].Next; pos++ {
		if p.exists(pos) && pos >= p.gone && p.has(p.rows, pos) > 0 {
			p.record(pos, p.wrote[pos], &rec)
			fb.Append(fb.Stream(p.key), &rec)
		}
	}
	v := encoded(&fb)
	return &sdk.Batch{Frame: v, IDs: make([]byte, 16*v.NumRecords()), Spans: []sdk.Span{{Stream: p.key, From: held[0].From, Next: held[0].Next}}}
}

// lane finds a lane by its name. The lock is held.
func (s *sim) lane(name string) *simLane {
	if i := slices.IndexFunc(s.lanes, func(l *simLane) bool { return l.name == name }); i >= 0 {
		return s.lanes[i]
	}
	return nil
}
