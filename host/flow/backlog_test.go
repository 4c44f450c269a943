package flow

import (
	"testing"
	"time"
)

func TestOnlyASinkThatPausesAndRunsDryGetsABuffer(t *testing.T) {
	for name, c := range map[string]struct {
		lasts, gap     time.Duration
		wait, standing bool
	}{
		"a slow sink":       {5 * time.Second, 100 * time.Millisecond, true, true},
		"one that pauses":   {5 * time.Second, 5 * time.Second, false, true},
		"rare backlogs":     {time.Minute, 2 * time.Minute, true, true},
		"large records fly": {time.Millisecond, 200 * time.Millisecond, true, false},
	} {
		var b Backlog
		now, wait := time.Unix(1e9, 0), false
		for range 100 {
			b.Review(now)
			now = now.Add(c.gap)
			wait = b.Observe(now, true)
			if now = now.Add(c.lasts); b.Observe(now, false) {
				t.Fatalf("%s: the source waits without a backlog", name)
			}
		}
		if b.Review(now); wait != c.wait || b.Standing() != c.standing {
			t.Errorf("%s: wait %t, standing %t", name, wait, b.Standing())
		}
	}
}

func TestTheBufferGoesOnceTheBacklogStays(t *testing.T) {
	var b Backlog
	for _, c := range []struct {
		second   int64
		is, wait bool
	}{{0, true, true}, {1, false, false}, {5, true, false}, {60, true, false}, {66, true, true}} {
		if got := b.Observe(time.Unix(1e9+c.second, 0), c.is); got != c.wait {
			t.Errorf("after %d s: wait %t", c.second, got)
		}
	}
}

func TestTimeWithoutCreditIsNotTheSourcesFault(t *testing.T) {
	var b Backlog
	now := time.Unix(1e9, 0)
	b.Observe(now, true)
	b.Observe(now, false)
	b.Withhold(true)
	b.Observe(now.Add(5*time.Second), false)
	b.Withhold(false)
	if !b.Observe(now.Add(5*time.Second+refilledIn), true) {
		t.Error("the source gets the whole budget")
	}
}

func TestABacklogStandsWhileNothingHappens(t *testing.T) {
	var b Backlog
	now := time.Unix(1e9, 0)
	b.Review(now)
	b.Observe(now, true)
	if b.Review(now.Add(time.Second)); !b.Standing() {
		t.Error("the time since the last event does not count")
	}
}
