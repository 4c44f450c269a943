package ledger

import (
	"cmp"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Key names one lane's account of one stream.
type Key struct {
	Lane   string
	Stream sdk.Stream
}

// RawKey names a stream's account in the gating lane.
func RawKey(s sdk.Stream) Key { return Key{sdk.LaneRaw, s} }

// Change is what a transaction did. Its fields are applied in their order.
type Change struct {
	Deltas  []Delta
	Windows []Window // new or changed
	Gone    []uint64 // ids of windows that are over
	NextID  uint64   // above the id of every window; zero: unchanged
}

// Empty reports whether there is nothing to store.
func (c Change) Empty() bool { return len(c.Deltas)+len(c.Windows)+len(c.Gone) == 0 }

// Delta is a change to one account. A zero field changes nothing.
type Delta struct {
	Key
	Lost     []coverage.Interval // taken off before Held is added
	Held     []coverage.Interval
	SetAside []coverage.Interval
	Void     []coverage.Void
	Floor    int64
	Epoch    sdk.Epoch
	Owner    string // counts only with an Epoch
	Cursors  []sdk.Cursor
}

func (d Delta) empty() bool {
	return len(d.Lost)+len(d.Held)+len(d.SetAside)+len(d.Void)+len(d.Cursors) == 0 && d.Floor == 0 && d.Epoch.IsZero()
}

// Window is a recovery window as it is stored. Its Lease is not kept, but
// computed from Expires.
type Window struct {
	sdk.RecoveryWindow
	Expires time.Time // zero without a claim or without a clock
}

func (w Window) key() Key { return Key{w.Lane, w.Stream} }

func extent(w sdk.Window) coverage.Interval { return coverage.Interval{From: w.From, Next: w.Next} }

func compareStreams(a, b sdk.Stream) int {
	return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Topic, b.Topic),
		cmp.Compare(a.Incarnation, b.Incarnation), cmp.Compare(a.Partition, b.Partition))
}

func compareKeys(a, b Key) int {
	return cmp.Or(cmp.Compare(a.Lane, b.Lane), compareStreams(a.Stream, b.Stream))
}

func compareWindows(a, b Window) int {
	return cmp.Or(compareKeys(a.key(), b.key()), cmp.Compare(a.From, b.From))
}
