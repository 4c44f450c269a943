package pipeline

import (
	"fmt"
	"testing"
	"time"

	"github.com/twg-io/twg/host/flow"
)

// To catch up with a sink that is slower than the source is the usual
// case, and steady: the machine settles, no state ends by its own doing, and the
// sink is never idle. When it is over the machine goes back to normal.
func TestCatchingUpIsNoSawtooth(t *testing.T) {
	for name, budget := range map[string]int64{"a small budget": mib, "a large one": 64 * mib} {
		t.Run(name, func(t *testing.T) {
			const records, perBatch, each = 120_000, 100, 500 * time.Millisecond
			// Half of a budget of one batch leaves no queue, so there the state may end by
			// its own doing. The growing way back allows four rounds of three changes.
			oneBatch, changes := budget == mib, int64(2)
			if oneBatch {
				changes = 13
			}
			src := &loadSource{parts: 1, records: records, perPart: perBatch, size: bytesEach(8000)}
			underLoad(t, src, func(r *rig, cfg *Config) {
				cfg.MemoryBudget = budget
				r.sink.delay = each
			}, func(r *rig) {
				began := time.Now()
				r.pass(8 * time.Minute)
				s, got := r.flow(), r.p.Status().Records
				if s.Changes > changes || s.Paused || !s.SinkIsBottleneck && !oneBatch || s.State == flow.Critical {
					t.Errorf("after %s: %+v", time.Since(began), s)
				}
				if most := int64(time.Since(began)/each) * perBatch; got < most*95/100 {
					t.Errorf("%d records, the sink could have taken %d: it was idle", got, most)
				}
				r.caughtUp(10 * time.Minute)
				r.pass(6 * time.Minute) // the longest way back
				if s := r.flow(); s.State != flow.Normal || s.Changes > changes+2 {
					t.Errorf("afterwards: %+v", s)
				}
			})
		})
	}
}

// The same with memory that follows what is held, so that each state brings about
// what another one ends: the machine settles, and the sink is never idle.
func TestMemoryOfWhatIsHeldIsNoSawtooth(t *testing.T) {
	for _, c := range []struct{ base, slope float64 }{{.78, .25}, {.70, .42}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			const budget, perBatch, each = 4 * mib, 100, 500 * time.Millisecond
			src := &loadSource{parts: 1, records: 1_000_000, perPart: perBatch, size: bytesEach(2000)}
			underLoad(t, src, func(r *rig, cfg *Config) {
				cfg.MemoryBudget, r.unfinished = budget, true
				cfg.FlowControl.Memory = func() (int64, int64) {
					return int64(1e9 * (c.base + c.slope*float64(src.held.Load())/budget)), 1e9
				}
				r.sink.delay = each
			}, func(r *rig) {
				r.pass(10 * time.Minute)
				first, got := r.flow().Changes, r.p.Status().Records
				r.pass(20 * time.Minute)
				s, more := r.flow(), r.p.Status().Records-got
				if later := s.Changes - first; first > 16 || later > 8 {
					t.Errorf("%d changes in ten minutes, %d in the next twenty: %+v", first, later, s)
				}
				if most := int64(20*time.Minute/each) * perBatch; more < most*98/100 {
					t.Errorf("%d records, the sink could have taken %d: it was idle", more, most)
				}
			})
		})
	}
}
