package recovery

import (
	"cmp"
	"math"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Options bound what is planned.
type Options struct {
	// WindowRows is the maximum number of positions in a window.
	WindowRows int64
	// Within is the part of each stream to look at; the zero value is all.
	Within coverage.Interval
	// RetrySetAside also plans positions that the sink rejected permanently.
	RetrySetAside bool
	// Windows limits a stream's recoverable windows, including existing ones. The rest
	// is planned later. Zero means no limit.
	Windows int
}

// Missing returns what raw holds and the lane does not, below the live floor:
// above it, it is still being delivered.
func (k *Known) Missing(o Options) []coverage.Interval {
	return k.uncovered(k.Raw.HeldWithin(k.plannable(o)), o.RetrySetAside)
}

// Unrecoverable returns the positions that were pruned from raw before the lane got
// them.
func (k *Known) Unrecoverable(o Options) []coverage.Interval {
	var pruned coverage.Set
	for _, v := range k.Raw.Voids() {
		if v.Reason == coverage.Pruned {
			pruned.AddHeld(v.Interval)
		}
	}
	return k.uncovered(pruned.HeldWithin(k.plannable(o)), false)
}

func (k *Known) plannable(o Options) coverage.Interval {
	in := coverage.Interval{Next: planBelow(k.Floors)}
	if !o.Within.Empty() {
		in.From, in.Next = max(in.From, o.Within.From), min(in.Next, o.Within.Next)
	}
	return in
}

// uncovered subtracts what the lane holds or has set aside.
func (k *Known) uncovered(in []coverage.Interval, retry bool) []coverage.Interval {
	have := k.Lane.Clone()
	for _, i := range k.SetAside {
		switch {
		case !retry:
			have.AddHeld(i)
		case k.ToRetry != nil:
			for _, n := range k.ToRetry.Missing(i) {
				have.AddHeld(n)
			}
		}
	}
	var out []coverage.Interval
	for _, i := range in {
		out = append(out, have.Missing(i)...)
	}
	return out
}

// Plan returns the new windows that a stream needs, in ascending order. A window may
// span positions that the lane holds; only its holes are replayed.
func Plan(k *Known, o Options) []sdk.RecoveryWindow {
	var taken coverage.Set
	for _, w := range k.Windows {
		taken.AddHeld(coverage.Interval{From: w.From, Next: w.Next})
	}
	for _, i := range k.Raw.Holes(k.plannable(o)) {
		taken.AddHeld(i) // a window across it could not be completed
	}
	holes := func(in []coverage.Interval) (out []coverage.Interval) {
		for _, i := range in {
			out = append(out, taken.Missing(i)...)
		}
		return out
	}
	window := func(i coverage.Interval, state sdk.WindowState) sdk.RecoveryWindow {
		return sdk.RecoveryWindow{Window: sdk.Window{Stream: k.Stream, From: i.From, Next: i.Next}, State: state, RetrySetAside: o.RetrySetAside}
	}
	var out []sdk.RecoveryWindow
	for _, i := range hulls(holes(k.Missing(o)), o.WindowRows, &taken, k.room(o)) {
		out = append(out, window(i, sdk.WindowOpen))
	}
	for _, i := range holes(k.Unrecoverable(o)) {
		out = append(out, window(i, sdk.WindowUnrecoverable))
	}
	slices.SortFunc(out, func(a, b sdk.RecoveryWindow) int { return cmp.Compare(a.From, b.From) })
	return out
}

// room returns how many more recoverable windows the stream may have.
func (k *Known) room(o Options) int {
	if o.Windows == 0 {
		return math.MaxInt
	}
	n := o.Windows
	for _, w := range k.Windows {
		if w.State != sdk.WindowUnrecoverable {
			n--
		}
	}
	return n
}

// hulls merges and splits holes into intervals of up to rows positions that do not
// overlap taken. It returns no more than most of them.
func hulls(holes []coverage.Interval, rows int64, taken *coverage.Set, most int) (out []coverage.Interval) {
	for _, h := range holes {
		for !h.Empty() {
			if n := len(out) - 1; n >= 0 && out[n].Next-out[n].From < rows && h.From-out[n].From < rows &&
				len(taken.HeldWithin(coverage.Interval{From: out[n].Next, Next: h.From})) == 0 {
				out[n].Next = min(h.Next, out[n].From+rows)
				h.From = out[n].Next
				continue
			}
			if len(out) >= most {
				return out
			}
			next := min(h.Next, h.From+rows)
			out = append(out, coverage.Interval{From: h.From, Next: next})
			h.From = next
		}
	}
	return out
}
