package pipeline

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// This file is for worlds whose logs are cut and filled anew, whose broker may
// name its topics late, and keeps what was committed: so raw may be put back to
// an older state.

// toLogs is what befalls them. The lock is held.
func (s *sim) toLogs() {
	ps := s.alive()
	p := ps[s.roll("cuts", len(ps))]
	switch k := s.roll("cuts", 12); {
	case k < 4 && p.end > p.start:
		p.cut(p.start + s.die("cuts").Int64N(p.end-p.start))
	case k == 4:
		p.cut(p.end) // in good order
	case k == 5 && s.unnamed:
		s.nameTopics()
	case k == 6 && !s.pr.forgets:
		s.backUpRaw()
	case k == 7 && !s.pr.forgets && s.roll("cuts", 3) == 0:
		s.restoreRaw()
	}
}

// nameTopics gives topics their incarnations. Who reads a stream is given it
// anew. Not while the very first rows of one are on their way: nobody would know
// of them, and they would be there twice. The lock is held.
func (s *sim) nameTopics() {
	if slices.ContainsFunc(s.streams, func(p *simStream) bool { return p.epoch.Number > 0 && p.cov.End() == 0 }) {
		return
	}
	s.unnamed = false
	for _, l := range s.logs {
		s.step("named", "broker", l.now, 0, 0)
		l.at.Incarnation, l.owner, l.run = "i0", nil, 0
	}
}

// backUpRaw saves what raw has. The lock is held.
func (s *sim) backUpRaw() {
	s.step("raw backed up", "raw", nil, 0, 0)
	s.backup, s.ledgerBackup = map[*simStream]simStream{}, s.ledger.Snapshot()
	for _, p := range s.streams {
		s.backup[p] = p.copied()
	}
}

func (p *simStream) copied() simStream {
	out := *p
	out.rows, out.cov, out.wrote = slices.Clone(p.rows), *p.cov.Clone(), maps.Clone(p.wrote)
	return out
}

// restoreRaw puts raw back to the last backup, while no host lives. The lock is
// held.
func (s *sim) restoreRaw() {
	for len(s.hosts) > 0 {
		s.hosts[0].kill("killed for a restore")
	}
	s.step("raw restored", "raw", nil, int64(len(s.backup)), 0)
	s.restores, s.undo = s.restores+1, nil
	s.ledger = ledger.State{}
	if len(s.backup) > 0 {
		s.ledger.Apply(s.ledgerBackup)
	}
	for _, p := range s.streams {
		old, ok := s.backup[p]
		if !ok {
			old = simStream{simLog: p.simLog, key: p.key, name: p.name, wrote: map[int64]int64{}}
		}
		*p, p.under, p.seen = old.copied(), nil, false
	}
}

// knownBy is what a start's cursor says of the leaders.
func knownBy(st sdk.Start) (known []simLead) {
	if st.Cursor == nil {
		return nil
	}
	if err := json.Unmarshal(st.Cursor, &known); err != nil {
		panic(err)
	}
	return slices.DeleteFunc(known, func(x simLead) bool { return x.From >= st.Position })
}

// wasCut reports whether what a run has read no longer stands there. The lock is
// held.
func (l *simLog) wasCut(x *simRun) bool { return l.differs(x.known, x.next) < x.next || x.next > l.end }

// divergence is what the source says then. The lock is held.
func (l *simLog) divergence(x *simRun) sdk.Gap {
	at := l.differs(x.known, x.next)
	g := sdk.Gap{Stream: x.part.key, Run: x.id, Wanted: x.next, Available: min(at, l.end), Cause: sdk.GapDiverged, Reason: "cut"}
	if at == x.next {
		g.Cause = sdk.GapOutOfRange
	}
	l.s.step("cut noticed", "source", x.part, g.Wanted, g.Available)
	return g
}

// cursors are those of a span that was read: one where the leader changes. The
// lock is held.
func (x *simRun) cursors(sp sdk.Span) (out []sdk.Cursor) {
	for at := sp.From; at < sp.Next; at++ {
		leader := x.part.lead(at)
		if n := len(x.known); n > 0 && x.known[n-1].Leader == leader {
			continue
		}
		x.known = append(slices.Clone(x.known), simLead{leader, at})
		token, err := json.Marshal(x.known)
		if err != nil {
			panic(err)
		}
		out = append(out, sdk.Cursor{Stream: x.part.key, Position: at, Token: token})
	}
	return out
}

// note keeps the cursors of what was written. The lock is held.
func (p *simStream) note(cs []sdk.Cursor, from, next int64) {
	for _, c := range cs {
		if c.Stream == p.key && from <= c.Position && c.Position < next {
			p.book(ledger.Delta{Cursors: []sdk.Cursor{c}})
		}
	}
}

// compare checks that no record is taken for another that raw has at its
// position. The lock is held.
func (p *simStream) compare(sent map[int64]int64, from, next int64) {
	for _, i := range p.cov.HeldWithin(coverage.Interval{From: from, Next: next}) {
		for pos := i.From; pos < i.Next; pos++ {
			if leader, ok := sent[pos]; ok && p.has(p.rows, pos) > 0 && leader != p.wrote[pos] {
				p.s.wrong("the record at %d of %s is taken for another that raw has there", pos, p.name)
				return
			}
		}
	}
}

// simEars hear what a host says aloud.
type simEars struct {
	s   *sim
	who string
}

func (simEars) Enabled(_ context.Context, l slog.Level) bool { return l >= slog.LevelInfo }
func (e simEars) WithAttrs([]slog.Attr) slog.Handler         { return e }
func (e simEars) WithGroup(string) slog.Handler              { return e }

// Handle hears of positions ahead of raw, which there are only where raw was
// restored, or where the broker has mixed up two topics.
func (e simEars) Handle(_ context.Context, r slog.Record) error {
	if r.Message == msgGivenUp {
		e.checkGivenUp(r)
	}
	if r.Level < slog.LevelError || !strings.Contains(r.Message, "ahead of what the sink holds") {
		return nil
	}
	e.s.mu.Lock()
	defer e.s.mu.Unlock()
	e.s.note(simEvent{time.Since(e.s.began), "lead", e.who, "", 0, 0})
	if e.s.pr.kind != cutLogs || e.s.pr.forgets {
		e.s.wrong("%s finds a lead where there was none: %s", e.who, r.Message)
	}
	return nil
}
