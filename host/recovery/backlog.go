package recovery

import (
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Backlog is what remains to be rebuilt for one or more sinks. An autoscaler can
// rely on it: recovery hosts are needed while Unclaimed or Positions is nonzero.
type Backlog struct {
	// Windows counts incomplete windows that can be rebuilt, and Unclaimed those that no
	// host is working on.
	Windows   int
	Unclaimed int
	// Positions counts missing positions below the live floors, planned or not. Live
	// counts those above, which are in flight or belong to unassigned streams.
	Positions int64
	Live      int64
	// Unrecoverable are positions that raw no longer has.
	Unrecoverable int64
	// Rebuilt and SetAside count the positions that this worker delivered or had
	// permanently rejected.
	Rebuilt  int64
	SetAside int64
	// At is when the backlog was computed, or zero if it never was or is out of date. Err is
	// the last planning or delivery error.
	At  time.Time
	Err error
	// Unreached is true until the sink has passed Config.Check or taken a rebuilt record.
	Unreached bool
}

// Known reports whether the counts of what is missing can be relied on.
func (b Backlog) Known() bool { return !b.At.IsZero() }

func (b Backlog) isEmpty() bool { return b.Known() && b.Positions == 0 && b.Windows == 0 }

// Lag is how far a sink is behind raw, in positions.
func (b Backlog) Lag() int64 { return b.Positions + b.Live }

// SinkBacklog is a sink's backlog. Lane is the sink's name.
type SinkBacklog struct {
	Lane string
	Backlog
}

// Total is the backlog of several sinks: its Backlog is the sum, without At and
// Err, and its Lag the sum of the lags.
type Total struct {
	Backlog
	// Furthest is the sink that is furthest behind raw, and FurthestLag by how
	// many positions. Empty: none is behind.
	Furthest    string
	FurthestLag int64
	Sinks       []SinkBacklog
}

// Sum adds up the sinks' backlogs. A tie for Furthest goes to the first sink.
func Sum(sinks []SinkBacklog) Total {
	t := Total{Sinks: sinks}
	for _, s := range sinks {
		t.add(s.Backlog)
		if lag := s.Lag(); lag > t.FurthestLag {
			t.Furthest, t.FurthestLag = s.Lane, lag
		}
	}
	return t
}

func (b *Backlog) add(o Backlog) {
	b.Windows += o.Windows
	b.Unclaimed += o.Unclaimed
	b.Positions += o.Positions
	b.Live += o.Live
	b.Unrecoverable += o.Unrecoverable
	b.Rebuilt += o.Rebuilt
	b.SetAside += o.SetAside
}

// Add returns the combined backlog of a lane's streams.
func Add(known []Known) Backlog {
	var b Backlog
	for i := range known {
		b.add(known[i].Backlog())
	}
	return b
}

// Backlog returns the stream's backlog.
func (k *Known) Backlog() Backlog {
	b := Backlog{Positions: positions(k.Missing(Options{})), Unrecoverable: positions(k.Unrecoverable(Options{}))}
	above := coverage.Interval{From: k.Floors.Live, Next: k.Raw.FirstHole()}
	b.Live = positions(k.uncovered(k.Raw.HeldWithin(above), false))
	b.count(k.Windows)
	return b
}

// count adds windows that are to be worked on.
func (b *Backlog) count(windows []sdk.RecoveryWindow) {
	for _, w := range windows {
		if w.State == sdk.WindowUnrecoverable {
			continue
		}
		b.Windows++
		if w.State == sdk.WindowOpen || w.Lease == 0 { // without a clock nobody knows that a lease is over
			b.Unclaimed++
		}
	}
}
