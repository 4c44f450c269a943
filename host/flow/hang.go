package flow

import "time"

// HangConfig is how long a loop may give no sign of life before each level.
type HangConfig struct {
	Warn, Unhealthy, Exit time.Duration
}

// DefaultHang holds the defaults. A loop iteration takes microseconds and never
// blocks, so even 15 seconds of silence is a bug.
var DefaultHang = HangConfig{Warn: 15 * time.Second, Unhealthy: time.Minute, Exit: 5 * time.Minute}

// HangLook is the polling interval. A poll later than hangLate means that the whole
// process was suspended or starved, so that time is not held against the loop.
const (
	HangLook = time.Second
	hangLate = 3 * HangLook
)

// Hang detects a frozen loop from outside. Stuck cannot, because it runs inside the
// loop. Not safe for concurrent use.
type Hang struct {
	cfg    HangConfig
	level  Level
	silent time.Duration
	last   time.Time
	beats  uint64
}

// NewHang returns a detector that suspects nothing.
func NewHang(cfg HangConfig) *Hang { return &Hang{cfg: cfg} }

// Look takes the heartbeat count and returns the level. Call it every HangLook.
// leave is extra silence allowed during shutdown. One heartbeat clears all
// suspicion.
func (h *Hang) Look(now time.Time, beats uint64, leave time.Duration) Level {
	passed := now.Sub(h.last)
	if h.last.IsZero() || passed < 0 || passed > hangLate {
		passed = 0
	}
	h.last = now
	if beats != h.beats {
		h.beats, h.silent, h.level = beats, 0, Moving
		return Moving
	}
	h.silent += passed
	h.level = max(h.level, h.reached(h.silent-leave))
	return h.level
}

func (h *Hang) reached(silent time.Duration) Level {
	switch {
	case silent >= h.cfg.Exit:
		return Hopeless
	case silent >= h.cfg.Unhealthy:
		return Unhealthy
	case silent >= h.cfg.Warn:
		return Suspected
	}
	return Moving
}

// Level is the level of the last look, Silent how long there was no sign of
// life then.
func (h *Hang) Level() Level          { return h.level }
func (h *Hang) Silent() time.Duration { return h.silent }
