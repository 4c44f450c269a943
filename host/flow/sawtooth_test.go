package flow

import (
	"testing"
	"time"

	"pgregory.net/rapid"
)

// load is a source that fills whatever it may, and a sink that takes sink budgets
// a second. Memory follows what is held, after lag, beside a wave of others' and
// some noise.
type load struct {
	base, slope, wave, noise, sink float64
	period, lag                    time.Duration
	held, memory                   float64
	idle                           time.Duration // how long the sink had nothing to do
}

const tick = 50 * time.Millisecond

// run goes on from one time to another, and returns how often the state has changed.
func (l *load) run(p *Pressure, from, to time.Duration) int64 {
	before := p.Changes()
	for now := from; now < to; now += tick {
		took := l.sink * tick.Seconds()
		if !p.Paused() {
			l.held = max(l.held, min(l.held+5*took, p.Fraction()))
		}
		if l.held == 0 {
			l.idle += tick
		}
		l.held = max(0, l.held-took)
		target := l.base + l.slope*l.held
		if now%l.period < l.period/2 {
			target += l.wave
		}
		l.memory += (target - l.memory) * min(1, float64(tick)/float64(l.lag))
		noise := l.noise * float64(int(now/tick)*7919%201-100) / 100
		if p.Paused() || now%(5*tick) == 0 {
			p.Observe(at(now), Reading{Memory: l.memory + noise, Held: l.held})
		}
	}
	return p.Changes() - before
}

// Whatever memory does with what is held, no state brings back the one
// before again and again: in the long run there is no more than one change a minute.
// The sink has as much to do as without that. Once the load is gone, all is normal
// within five minutes.
func TestNoLoadMakesASawtooth(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		l := load{
			base: rapid.Float64Range(.3, .9).Draw(t, "base"), slope: rapid.Float64Range(0, .6).Draw(t, "slope"),
			wave: rapid.SampledFrom([]float64{0, 0, .05, .1, .3}).Draw(t, "wave"), noise: rapid.SampledFrom([]float64{0, .01, .03}).Draw(t, "noise"),
			sink:   rapid.SampledFrom([]float64{.02, .1, .5, 1}).Draw(t, "sink"),
			period: time.Duration(rapid.IntRange(1, 900).Draw(t, "period")) * time.Second,
			lag:    time.Duration(rapid.IntRange(50, 5000).Draw(t, "lag")) * time.Millisecond,
		}
		undamped := DefaultPressure
		undamped.Forget = 0
		p, other, u := NewPressure(DefaultPressure), l, NewPressure(undamped)
		first, later := l.run(p, 0, 10*time.Minute), l.run(p, 10*time.Minute, 30*time.Minute)
		without := other.run(u, 0, 30*time.Minute)
		if first > 20 || later > 20 {
			t.Errorf("%d changes in ten minutes, %d in the next twenty; %d without damping", first, later, without)
		}
		if l.idle > other.idle+time.Second {
			t.Errorf("the sink was idle for %s, without damping for %s", l.idle, other.idle)
		}
		l.base, l.slope, l.wave = .3, 0, 0
		if l.run(p, 30*time.Minute, 35*time.Minute+10*l.lag+time.Second); p.State() != Normal {
			t.Errorf("%s, five minutes after the load was gone", p.State())
		}
	})
}
