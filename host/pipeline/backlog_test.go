package pipeline

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/sdk"
)

// deepTopic has that many frames of about 1 MiB.
func deepTopic(frames int64) *loadSource {
	return &loadSource{parts: 1, records: frames * 10, perPart: 10, size: bytesEach(100 << 10)}
}

// readAhead is the most that a host with the default budget holds for a sink that holds
// one frame: the queue, the credit, and a frame by which each is overdrawn.
const readAhead = enoughQueued + DefaultMemoryBudget/8 + 3*mib

func TestASlowSinkDoesNotFillTheBudget(t *testing.T) {
	const each = 200 * time.Millisecond
	src := deepTopic(200)
	underLoad(t, src, func(r *rig, cfg *Config) {
		cfg.SourceCaps.Origin, r.sink.delay = sdk.OriginReplayable, each
	}, func(r *rig) {
		r.pass(150*each + each/2)
		if got := r.p.Status().Records; got != 1500 {
			t.Errorf("%d records, and the sink could have taken 1500", got)
		}
		if s := r.flow(); s.Changes != 0 || !s.SinkIsBottleneck {
			t.Errorf("%+v", s)
		}
		r.caughtUp(time.Minute)
		if peak := src.peak.Load(); peak > readAhead {
			t.Errorf("the host held %d MiB", peak/mib)
		}
		if r.pass(time.Minute); r.flow().SinkIsBottleneck {
			t.Error("an idle sink is the bottleneck")
		}
	})
}

func TestTheWarmUpDoesNotMakeASlowSinkLookLikeOneThatPauses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newHealth(newEnv(Config{Logger: quiet()}))
		h.grantCredit(nil, true)
		for h.budget.Grantable() > 0 {
			h.budget.Granted(time.Now(), mib)
			h.budget.Receive(mib, 1, 1)
		}
		h.grantCredit(nil, false) // the sink holds all that the warm-up allows
		time.Sleep(2 * time.Second)
		h.budget.Release(mib, 1, 1)
		h.grantCredit(nil, false)
		if !h.backlog.Observe(time.Now(), true) {
			t.Error("the source gets the whole budget")
		}
	})
}

func TestASourceThatCannotKeepItsRecordsGetsTheWholeBudget(t *testing.T) {
	src := deepTopic(150)
	underLoad(t, src, func(r *rig, cfg *Config) {
		cfg.SourceCaps.Origin, r.sink.delay = sdk.OriginResumable, 50*time.Millisecond
	}, func(r *rig) {
		r.caughtUp(time.Minute)
		if peak := src.peak.Load(); peak < DefaultMemoryBudget*3/4 {
			t.Errorf("the host held only %d MiB", peak/mib)
		}
	})
}

// Only the writer can tell the loop that the queue has shrunk, since no receipt comes.
func TestASinkThatFillsAFileNeverRunsDry(t *testing.T) {
	const frames, each = 200, 10 * time.Millisecond
	underLoad(t, deepTopic(frames), func(r *rig, cfg *Config) {
		cfg.SourceCaps.Origin, cfg.SinkCaps.HoldsUntilClose = sdk.OriginReplayable, true
		r.sink.hold, r.sink.delay = true, each
	}, func(r *rig) {
		r.pass(frames*each + each/2)
		r.sink.mu.Lock()
		taken := r.sink.batch
		r.sink.mu.Unlock()
		if taken != frames {
			t.Errorf("the sink took %d of %d frames", taken, frames)
		}
	})
}

func TestAStalledSinkFillsTheBudget(t *testing.T) {
	for name, c := range map[string]struct {
		holds bool
		after time.Duration
	}{"one that commits": {false, stalledAfter}, "one that may wait for a Flush": {true, 0}} {
		t.Run(name, func(t *testing.T) {
			underLoad(t, deepTopic(150), func(r *rig, cfg *Config) {
				cfg.SourceCaps.Origin, cfg.SinkCaps.HoldsUntilClose = sdk.OriginReplayable, c.holds
				cfg.FlowControl.WarmUp.Fraction, r.sink.delay, r.unfinished = 1, time.Hour, true
			}, func(r *rig) {
				r.pass(c.after)
				if used := r.flow().Used; used > readAhead && !c.holds || r.blamesBudget() {
					t.Errorf("too early: %d MiB are used, and the waits are %+v", used/mib, r.p.Status().Waits)
				}
				r.pass(5 * time.Second)
				if s := r.flow(); s.State != flow.Critical || !r.blamesBudget() {
					t.Errorf("%+v, and the waits are %+v", s, r.p.Status().Waits)
				}
			})
		})
	}
}

func (r *rig) blamesBudget() bool {
	return slices.ContainsFunc(r.p.Status().Waits, func(w Wait) bool { return strings.Contains(w.Reason, "memory_budget") })
}

func TestRecoveryYieldsToABacklogThatLasts(t *testing.T) {
	for lasts, yields := range map[time.Duration]bool{time.Millisecond: false, checkEvery: true} {
		synctest.Test(t, func(t *testing.T) {
			h := newHealth(newEnv(Config{Logger: quiet()}))
			h.check(time.Now(), sinkLoad{open: true}, nil)
			h.grantCredit(nil, true)
			time.Sleep(lasts)
			h.grantCredit(nil, false)
			time.Sleep(checkEvery - lasts)
			if h.check(time.Now(), sinkLoad{open: true}, nil); h.strained() != yields {
				t.Errorf("after a backlog of %s: strained %t", lasts, h.strained())
			}
		})
	}
}
