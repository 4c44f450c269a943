package pipeline

import (
	"sync/atomic"
	"time"
)

const (
	throttleEvery = 250 * time.Millisecond
	// slack is how much work may remain before the live path counts as behind: about
	// what is in flight at any time.
	slack = 250 * time.Millisecond
	// While throttled, recovery reads one position for every yieldShare that are read
	// live. A row costs about as much to rebuild as to deliver.
	yieldShare         = 32
	minYield, maxYield = throttleEvery, 5 * time.Second
)

// throttle slows recovery down while the live path needs the machine. A full budget
// reveals only a slow sink: when CPU is scarce, the source falls behind with the
// budget half empty. So the throttle also compares the lag with the live rate.
type throttle struct {
	workers int
	// yieldTo is the live rate while recovery must yield, else 0. Workers read it.
	yieldTo atomic.Int64

	sampledAt time.Time
	rate      float64 // positions per second, over about the last second
	behind    bool    // by more than slack at that rate
}

// update decides whether recovery must yield.
func (t *throttle) update(progress func() (moved, left int64), strained func() bool) {
	if t.workers == 0 {
		return
	}
	if now := time.Now(); now.Sub(t.sampledAt) >= throttleEvery {
		moved, left := progress()
		t.sample(now, moved, left)
	}
	rate := int64(0)
	if t.behind || strained() {
		rate = max(int64(t.rate), 1)
	}
	t.yieldTo.Store(rate)
}

// sample updates the rate. A live path that is not moving, because the source or the
// sink is down, leaves the machine to recovery however far behind it is.
func (t *throttle) sample(now time.Time, moved, left int64) {
	if !t.sampledAt.IsZero() {
		t.rate += (float64(moved)/now.Sub(t.sampledAt).Seconds() - t.rate) / 4
	}
	t.behind = t.rate >= 1 && float64(left) > t.rate*slack.Seconds()
	t.sampledAt = now
}

// lift lets recovery run at full speed.
func (t *throttle) lift() { t.yieldTo.Store(0) }

// yieldFor returns how long a worker should wait before it sends that many rows. It is
// safe to call from any goroutine.
func (t *throttle) yieldFor(rows int) time.Duration {
	rate := t.yieldTo.Load()
	if rate == 0 {
		return 0
	}
	seconds := float64(rows) * yieldShare * float64(t.workers) / float64(rate)
	return min(max(time.Duration(seconds*float64(time.Second)), minYield), maxYield)
}
