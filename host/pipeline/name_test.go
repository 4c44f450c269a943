package pipeline

import (
	"context"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

func inc(incarnation string) sdk.Stream { return sdk.Stream{Topic: "t", Incarnation: incarnation} }

// calmWorld has no faults, and one log of ten records.
func calmWorld(t *testing.T, named bool) (*sim, *simLog) {
	s := emptySim(t, simPlan{kind: cutLogs})
	s.pr = simProfile{kind: cutLogs, orderly: true, forgets: true, batch: 3, frame: 500, slow: time.Millisecond, budget: 2000, buffer: 1, windowRows: 1}
	s.calm, s.unnamed = true, !named
	l := s.createLog(inc(map[bool]string{true: "i0"}[named]), 0)
	l.end = 10
	return s, l
}

// minute runs a host for that long.
func (s *sim) minute(changes ...func(*Config)) (*Pipeline, error) {
	_, cfg := s.configure(RoleBoth)
	cfg.MaxAckDelay, cfg.OnGap = time.Second, GapFail
	for _, change := range changes {
		change(&cfg)
	}
	ctx, cancel := context.WithTimeout(s.t.Context(), time.Minute)
	defer cancel()
	p := New(cfg)
	return p, p.Run(ctx)
}

func (s *sim) goodMinute(changes ...func(*Config)) {
	s.t.Helper()
	if _, err := s.minute(changes...); err != nil {
		s.t.Fatal(err)
	}
}

// later changes the world while a host runs.
func (s *sim) later(d time.Duration, change func()) {
	time.AfterFunc(d, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		change()
	})
}

// wantRows compares how many rows raw has under each incarnation.
func (s *sim) wantRows(want map[string]int) {
	s.t.Helper()
	got := map[string]int{}
	for _, p := range s.streams {
		for _, n := range p.rows {
			got[p.key.Incarnation] += int(n)
		}
	}
	if !maps.Equal(got, want) || len(s.broken) > 0 {
		s.t.Errorf("rows %v, want %v; broken rules: %q", got, want, s.broken)
	}
}

func (l *simLog) wantCommitted(at int64, name string) {
	l.s.t.Helper()
	if l.committed != at || l.mark.name != name {
		l.s.t.Errorf("committed %d of %q, want %d of %q", l.committed, l.mark.name, at, name)
	}
}

// A stream that was read without an incarnation keeps its place when its server
// names it; a topic that is created again later is another one, also where
// nobody remembers what was committed.
func TestALateNameIsAnAlias(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, l := calmWorld(t, false)
		s.goodMinute()
		s.nameTopics()
		l.end += 10
		s.goodMinute()
		s.wantRows(map[string]int{"": 20})
		for _, k := range []sdk.Stream{inc(""), inc("i0")} {
			if !s.stream(k).cov.Covers(offsetstore.AliasVoid().Interval) {
				t.Errorf("the alias is not recorded of %s", k)
			}
		}
		l.deleted = true
		l = s.createLog(inc("i1"), 0)
		l.end = 5
		s.goodMinute()
		s.judge()
		s.wantRows(map[string]int{"": 20, "i1": 5})
		l.wantCommitted(5, "i1")
	})
}

// A log that was cut while nobody read it: by default the pipeline halts and
// names the place; as configured it goes on as another stream. So it does where
// the log is still shorter than what was read.
func TestDivergencePolicy(t *testing.T) {
	for _, c := range []struct {
		name    string
		policy  DivergencePolicy
		renames bool
		refill  int
		halts   string // in the error; empty: it goes on
	}{
		{"halts", DivergenceFail, true, 10, `from position 6 on`},
		{"halts, and the log is short", DivergenceFail, true, 2, `from position 6 on`},
		{"goes on", DivergenceNewIncarnation, true, 10, ""},
		{"goes on, and the log is short", DivergenceNewIncarnation, true, 2, ""},
		{"the source cannot", DivergenceNewIncarnation, false, 10, `from position 6 on`},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s, l := calmWorld(t, true)
				s.goodMinute()
				l.cut(6)
				l.end += int64(c.refill)
				p, err := s.minute(func(cfg *Config) { cfg.OnDivergence, cfg.SourceCaps.Renames = c.policy, c.renames })
				if c.halts != "" {
					if err == nil || !strings.Contains(err.Error(), c.halts) || strings.Contains(err.Error(), `on_divergence = "new_incarnation"`) != c.renames {
						t.Errorf("it ended with %v", err)
					}
					s.wantRows(map[string]int{"i0": 10})
					return
				}
				if err != nil || p.Status().Alarms != 1 {
					t.Errorf("%v, %d alarms", err, p.Status().Alarms)
				}
				s.judge()
				s.wantRows(map[string]int{"i0": 10, "i0~1": c.refill})
				l.wantCommitted(l.end, "i0~1")
			})
		})
	}
}

// A sink that keeps no coverage: the name goes on with what is committed.
func TestCutWithoutAStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, l := calmWorld(t, true)
		s.pr.storeless = true
		pastGaps := func(cfg *Config) { cfg.OnGap = GapContinue }
		s.later(20*time.Second, func() { l.cut(6); l.forced, l.end = 6, 9 }) // seen while it is read
		s.later(40*time.Second, func() { l.start, l.forced, l.end = 30, 30, 50 })
		s.goodMinute(pastGaps)
		s.later(20*time.Second, func() { l.end += 3 })
		s.goodMinute(pastGaps)
		s.wantRows(map[string]int{"i0": 10, "i0~1": 3 + 20 + 3})
		l.wantCommitted(53, "i0~1")
	})
}

// In this schedule a cut is reported, and then the records before it are fenced.
func TestAFenceBehindACutSkipsNothing(t *testing.T) {
	if o := simulate(t, simPlan{seed: 1798179511110688288, kind: cutLogs}); len(o.broken) > 0 {
		t.Error(o.broken)
	}
}

// In this schedule a host's start stalls while another host passes a cut.
func TestACommitBeforeACutIsNoLeadAfterIt(t *testing.T) {
	if o := simulate(t, simPlan{seed: 1798183339458729932, kind: cutLogs}); len(o.broken) > 0 {
		t.Error(o.broken)
	}
}
