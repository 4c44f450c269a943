package pipeline

import (
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/host/ackgate"
	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

// Unit tests of single owners.

// grants counts what a source is granted.
type grants struct {
	sdk.Reader
	n int64
}

func (g *grants) Grant(n int64) { g.n += n }

// A paused source gets no credit, even if the budget has room.
func TestPausedGrantsNothing(t *testing.T) {
	h := newHealth(newEnv(Config{MemoryBudget: mib, Logger: quiet()}))
	g, opened := &grants{}, make(chan struct{})
	close(opened)
	src := &source{opened: opened, reader: g}
	h.pressure.Observe(time.Now(), flow.Reading{Memory: .95, Held: .1})
	if h.grantCredit(src, false); g.n != 0 {
		t.Errorf("%d granted while paused", g.n)
	}
	h.pressure.Observe(time.Now(), flow.Reading{Memory: .5, Held: .1})
	if h.grantCredit(src, false); g.n == 0 {
		t.Error("nothing granted afterwards")
	}
}

// Since when a stream's end lies above a position, with more words about it
// than are kept.
func TestEnds(t *testing.T) {
	start := time.Unix(1_000_000, 0)
	for name, c := range map[string]struct {
		ends     int // one a second; the end grows by ten each
		position int64
		want     time.Duration // after start; -1: it does not
		within   time.Duration
	}{
		"nothing said":        {0, 0, -1, 0},
		"at the end":          {5, 50, -1, 0},
		"above the end":       {5, 70, -1, 0},
		"behind all":          {5, 0, time.Second, 0},
		"in the middle":       {5, 25, 3 * time.Second, 0},
		"on a word":           {5, 30, 4 * time.Second, 0},
		"thinned, in the end": {10 * maxEnds, 10*10*maxEnds - 5, 10 * maxEnds * time.Second, 0},
		"thinned, far behind": {10 * maxEnds, 1000, 101 * time.Second, 20 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			var e endHistory
			for i := range c.ends {
				e.add(start.Add(time.Duration(i+1)*time.Second), int64(10*(i+1)))
				e.add(start.Add(time.Hour), int64(10*(i+1))) // said again
			}
			if len(e.seen) > maxEnds {
				t.Errorf("%d are kept", len(e.seen))
			}
			got := e.passed(c.position)
			if c.want < 0 {
				if !got.IsZero() {
					t.Errorf("since %s", got)
				}
				return
			}
			if d := got.Sub(start) - c.want; d < -c.within || d > c.within {
				t.Errorf("since %s, want %s", got.Sub(start), c.want)
			}
		})
	}
}

func TestHistogram(t *testing.T) {
	h := Histogram{Bounds: []float64{1, 10}}
	for _, v := range []float64{0, 1, 1.5, 10, 11, 1000} {
		h.observe(v)
	}
	if got := fmt.Sprint(h.Counts[:3], h.Sum); got != "[2 2 2] 1023.5" {
		t.Error(got)
	}
	for _, b := range [][]float64{latencyBounds, byteBounds, recordBounds} {
		if len(b) > maxBounds {
			t.Errorf("%d bounds, more than %d", len(b), maxBounds)
		}
	}
}

func BenchmarkHistogram(b *testing.B) {
	h := Histogram{Bounds: latencyBounds}
	b.ReportAllocs()
	for b.Loop() {
		h.observe(.3)
	}
}

// A lag is as old as the end is known to lie above what is committed, or as the
// oldest record that is here, if that is older.
func TestLagAge(t *testing.T) {
	now := time.UnixMilli(1_800_000_000_000)
	ago := func(d time.Duration) int64 { return now.Add(-d).UnixMilli() }
	for name, c := range map[string]struct {
		end, committed, waitingMS int64
		want                      time.Duration
	}{
		"end not known":            {-1, 5, 0, -1},
		"caught up":                {10, 10, ago(time.Hour), 0},
		"past the end":             {10, 11, 0, 0},
		"behind, nothing here":     {10, 5, 0, 4 * time.Second},
		"nothing committed":        {10, sdk.NoPosition, 0, 4 * time.Second},
		"behind, an old record":    {10, 5, ago(time.Hour), time.Hour},
		"behind, a new record":     {10, 5, ago(time.Second), 4 * time.Second},
		"a record from the future": {10, 5, ago(-time.Hour), 4 * time.Second},
		"a record without a time":  {10, 5, -1, 4 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			st := stream{end: c.end}
			st.ends.add(now.Add(-4*time.Second), max(c.end, 0))
			if got := st.lagAge(now, c.committed, c.end, c.waitingMS); got != c.want && (got >= 0 || c.want >= 0) {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

// While records keep coming there is always something to be committed: what
// waits is dated by the newest commit, not by the first record.
func TestUncommittedIsDatedAnew(t *testing.T) {
	cm := newCommitter(newEnv(Config{}), ackgate.New(), nil)
	old := time.Now().Add(-time.Hour)
	cm.since = old
	cm.committed(nil, nil)
	if !cm.since.IsZero() {
		t.Errorf("after a commit: %s", cm.since)
	}
}
