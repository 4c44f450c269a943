package flow

import "time"

// State is the level of backpressure on the gating path.
type State uint8

const (
	Normal State = iota
	Degraded
	Critical
	Recovery
	states
)

var stateNames = [states]string{"normal", "degraded", "critical", "recovery"}

func (s State) String() string { return stateNames[s] }

// States are all states, for a state set.
func States() []State { return []State{Normal, Degraded, Critical, Recovery} }

// fractions of the batch size, and of the budget, in each state.
var fractions = [states]float64{Normal: 1, Degraded: .5, Critical: .25, Recovery: .75}

// Reading is the machine's input. It covers only the gating path, because a
// secondary must never slow the source.
type Reading struct {
	// Memory is the resident memory of host and plugins as a fraction of their limit, or
	// 0 if unknown.
	Memory float64
	// Fill is the fraction of the budget queued for the gating sink. It should be the
	// minimum since the last reading, so that bursts do not count.
	Fill float64
	// Held is the part of the budget that is held, at the sink too: the working
	// set.
	Held float64
	// Failures are write failures in a row.
	Failures int
}

// PressureConfig has the thresholds. Ratios are between 0 and 1.
type PressureConfig struct {
	MemoryDegraded, MemoryCritical float64
	FillDegraded, FillCritical     float64
	// Margin is how far below a threshold a reading must fall before it counts
	// as below.
	Margin float64
	// With less than Empty held and queued, high memory is allocator garbage, which
	// pausing the source would not free.
	Empty float64
	// CalmDown is how long a critical condition must be gone before Critical
	// ends, ClearFor how long all conditions must be before Recovery begins, and
	// RecoverFor how long that lasts.
	CalmDown, ClearFor, RecoverFor time.Duration
	// Getting worse within Forget of an improvement is a relapse, which slows the next
	// recovery. After that time, relapses are forgotten.
	Forget time.Duration
}

// DefaultPressure holds the default thresholds.
var DefaultPressure = PressureConfig{
	MemoryDegraded: .80, MemoryCritical: .90, FillDegraded: .70, FillCritical: .90, Margin: .05, Empty: .05,
	CalmDown: 5 * time.Second, ClearFor: 30 * time.Second, RecoverFor: time.Minute, Forget: 10 * time.Minute,
}

// Severity is what a reading says by itself.
type Severity uint8

const (
	Clear Severity = iota
	Pressed
	Dire
	severities
)

// rule: in a state, once the severity has been within bounds for a while, the
// next state follows. The first rule that holds counts.
type rule struct {
	from        State
	least, most Severity
	hold        func(*PressureConfig) time.Duration // nil: at once, and for the worse
	grows       int                                 // so many relapses double hold, each again
	to          State
}

// The complete state machine. Recovery is a state of its own because going straight
// back to Normal would refill everything and cause a sawtooth.
//
// Any easing can bring the pressure back, since memory follows what is held, so
// relapses slow the way back. The delay grows long while readings are merely below
// critical, as the load may be unchanged, and stays short once all is clear.
var rules = []rule{
	{Normal, Dire, Dire, nil, 0, Critical},
	{Normal, Pressed, Pressed, nil, 0, Degraded},
	{Degraded, Dire, Dire, nil, 0, Critical},
	{Degraded, Clear, Clear, clearFor, 3, Recovery},
	{Critical, Clear, Pressed, calmDown, 6, Degraded},
	{Critical, Clear, Clear, clearFor, 2, Degraded},
	{Recovery, Dire, Dire, nil, 0, Critical},
	{Recovery, Pressed, Pressed, nil, 0, Degraded},
	{Recovery, Clear, Clear, recoverFor, 0, Normal},
}

func calmDown(c *PressureConfig) time.Duration   { return c.CalmDown }
func clearFor(c *PressureConfig) time.Duration   { return c.ClearFor }
func recoverFor(c *PressureConfig) time.Duration { return c.RecoverFor }

// Pressure is the backpressure machine. Not safe for concurrent use.
type Pressure struct {
	cfg     PressureConfig
	state   State
	seen    Severity
	entered time.Time             // when state began
	since   [severities]time.Time // since when the severity was at most that
	changes int64
	stale   bool
	// eased is when it last became better; zero: it has become worse since.
	eased    time.Time
	relapses int
}

// NewPressure returns a machine in the state Normal.
func NewPressure(cfg PressureConfig) *Pressure { return &Pressure{cfg: cfg} }

// Observe takes a reading and reports whether the state has changed.
func (p *Pressure) Observe(now time.Time, r Reading) bool {
	if p.entered.IsZero() {
		p.entered = now
	}
	p.see(now, r)
	for i := range rules {
		if ru := &rules[i]; p.holds(now, ru) {
			p.state, p.entered = ru.to, now
			p.changes++
			p.noteRelapse(now, ru.hold != nil)
			return true
		}
	}
	return false
}

func (p *Pressure) noteRelapse(now time.Time, better bool) {
	switch {
	case better:
		p.eased = now
		return
	case p.eased.IsZero(): // worse still
		return
	case now.Sub(p.eased) < p.cfg.Forget:
		p.relapses++
	default:
		p.relapses = 0
	}
	p.eased = time.Time{}
}

// see classifies a reading, with a margin of hysteresis. Degraded halves the budget,
// so half as much queued counts as equally full. Otherwise a sink that is always
// slower than the source would flip in and out of that state.
func (p *Pressure) see(now time.Time, r Reading) {
	var critical, degraded float64
	full := p.cfg.FillDegraded
	switch p.state {
	case Critical:
		critical, degraded = p.cfg.Margin, p.cfg.Margin
	case Degraded:
		degraded = p.cfg.Margin
		full *= p.Fraction()
	}
	p.stale = r.Held < p.cfg.Empty && r.Fill < p.cfg.Empty && r.Memory >= p.cfg.MemoryDegraded
	if p.stale {
		r.Memory = 0
	}
	p.seen = Clear
	switch {
	case r.Memory > p.cfg.MemoryCritical-critical || r.Fill > p.cfg.FillCritical-critical:
		p.seen = Dire
	case r.Memory >= p.cfg.MemoryDegraded-degraded || r.Fill >= full-degraded || r.Failures > 0:
		p.seen = Pressed
	}
	for s := range p.since {
		switch {
		case Severity(s) < p.seen:
			p.since[s] = time.Time{}
		case p.since[s].IsZero():
			p.since[s] = now
		}
	}
}

// holds reports whether a rule applies. The time that counts is how long the
// severity has been low enough; of Recovery, how long that lasts.
func (p *Pressure) holds(now time.Time, r *rule) bool {
	if r.from != p.state || p.seen < r.least || p.seen > r.most {
		return false
	}
	if r.hold == nil {
		return true
	}
	since := p.since[r.most]
	if r.from == Recovery {
		since = p.entered
	}
	return now.Sub(since) >= r.hold(&p.cfg)<<min(p.relapses, r.grows)
}

// State is the state, Fraction the part of the batch size and of the budget
// that it leaves.
func (p *Pressure) State() State      { return p.state }
func (p *Pressure) Fraction() float64 { return fractions[p.state] }

// Paused reports whether the source must read nothing. It is paused while what
// made the state critical lasts; then it may read a little, so that the sink
// does not run dry before the state ends.
func (p *Pressure) Paused() bool { return p.state == Critical && p.seen == Dire }

// Stale reports whether the last reading's high memory was ignored because little
// data is held.
func (p *Pressure) Stale() bool { return p.stale }

// Changes counts changes of state.
func (p *Pressure) Changes() int64 { return p.changes }
