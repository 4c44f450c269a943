package flow

import "time"

// Level is the detector's confidence that the pipeline is deadlocked.
type Level uint8

const (
	// Moving: nothing is suspected.
	Moving Level = iota
	// Suspected: say so in the log.
	Suspected
	// Unhealthy: the orchestrator should replace the process.
	Unhealthy
	// Hopeless: the process ends itself.
	Hopeless
)

var levelNames = [...]string{"moving", "suspected", "unhealthy", "hopeless"}

func (l Level) String() string { return levelNames[l] }

// StuckConfig has the detector's thresholds. They assume that a sink answers
// within minutes; raise them for one that takes longer.
type StuckConfig struct {
	// Memory at or above this, with less than Empty waiting, and no progress.
	Memory, Empty float64
	// Warn, Unhealthy and Exit are how long that must last for each level;
	// ClearAfter is how long progress must, before the suspicion is dropped.
	Warn, Unhealthy, Exit, ClearAfter time.Duration
}

// DefaultStuck has the detector's defaults.
var DefaultStuck = StuckConfig{
	Memory: .80, Empty: .05,
	Warn: 5 * time.Minute, Unhealthy: 10 * time.Minute, Exit: 20 * time.Minute, ClearAfter: 30 * time.Second,
}

// Signs are what the detector looks at.
type Signs struct {
	Memory float64
	// Fill is the part of the budget that waits for the gating sink.
	Fill float64
	// Progress: something became durable since the last look.
	Progress bool
	// Work: there is something to do: records are in flight, or the source is
	// behind its end. A pipeline that has nothing to do is not stuck.
	Work bool
	// Failing means that the sink is down or refusing writes. That is not a deadlock,
	// and a restart would not help.
	Failing bool
}

// Stuck is the detector. It is apart from Pressure: a saturated sink has full
// channels, a slow one makes progress, and neither is stuck. Not safe for
// concurrent use.
type Stuck struct {
	cfg     StuckConfig
	level   Level
	stalled time.Duration // how long it has stood still, in all
	last    time.Time
	still   bool      // the last look saw a standstill
	moving  time.Time // since when there is steady progress; zero: there is none
	moved   time.Time // the newest progress
}

// NewStuck returns a detector that suspects nothing.
func NewStuck(cfg StuckConfig) *Stuck { return &Stuck{cfg: cfg} }

// maxGap is the longest interval between observations on a running host. A longer
// one means that the host was suspended, so the lack of progress proves nothing.
const maxGap = 10 * time.Second

// Observe looks at the signs and returns the level. Call it every second or
// so. The time between two looks counts as standstill only if both saw one, and
// no more than maxGap of it.
func (s *Stuck) Observe(now time.Time, g Signs) Level {
	still := !g.Progress && !g.Failing && g.Work && g.Memory >= s.cfg.Memory && g.Fill < s.cfg.Empty
	if still && s.still {
		s.stalled += min(now.Sub(s.last), maxGap)
	}
	s.last, s.still = now, still
	s.noteProgress(now, g.Progress)
	switch {
	case s.level == Moving && !still:
		s.stalled = 0
	case s.level != Moving && s.steady(now):
		s.level, s.stalled = Moving, 0
	case g.Failing: // what was suspected before stays so, and does not add up
		s.stalled = s.cfg.after(s.level)
	default:
		s.level = max(s.level, s.reached())
	}
	return s.level
}

// noteProgress: progress that pauses for a third of ClearAfter is not steady.
func (s *Stuck) noteProgress(now time.Time, progress bool) {
	if now.Sub(s.moved) > s.cfg.ClearAfter/3 {
		s.moving = time.Time{}
	}
	if !progress {
		return
	}
	s.moved = now
	if s.moving.IsZero() {
		s.moving = now
	}
}

func (s *Stuck) steady(now time.Time) bool {
	return !s.moving.IsZero() && now.Sub(s.moving) >= s.cfg.ClearAfter
}

// reached is the level that a standstill of this length has.
func (s *Stuck) reached() Level {
	for l := Hopeless; l > Moving; l-- {
		if s.stalled >= s.cfg.after(l) {
			return l
		}
	}
	return Moving
}

// after is how long a standstill lasts when it reaches a level.
func (c *StuckConfig) after(l Level) time.Duration {
	return [...]time.Duration{0, c.Warn, c.Unhealthy, c.Exit}[l]
}

// Level is the level of the last look, Stalled how long the standstill that is
// suspected has lasted.
func (s *Stuck) Level() Level           { return s.level }
func (s *Stuck) Stalled() time.Duration { return s.stalled }
