package recovery

import (
	"context"
	"math"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// A sink that writes several streams at once gains nothing if raw gives them one after
// the other. So a group may have that many full windows, and they are read in turns.

// maxTurns is how many turns one replay asks for.
const maxTurns = 4096

// abreast is how many streams should reach the sink at once.
func (r *Worker) abreast() int {
	if r.cfg.InOrder != nil {
		return 1
	}
	return max(r.cfg.Abreast, 1)
}

// goesAbreast reports whether w joins a group of so many windows though there is no room.
// It does not while other hosts are at work: the sink may be down to one connection, and
// they would run out of windows, or get ahead into the next topic.
func (r *Worker) goesAbreast(first, w *sdk.RecoveryWindow, windows int) bool {
	return windows < r.abreast() && !r.shared && r.mayAlternate(first, w)
}

// needsMoreRoom reports whether windows like w, abreast, exceed a group's usual size.
func (r *Worker) needsMoreRoom(w *sdk.RecoveryWindow) bool {
	return r.abreast() > 1 && r.records(w)*float64(r.abreast()) > float64(r.cfg.WindowRows)
}

// othersAtWork reports whether another host holds a window, or has taken one since the
// last listing. Hosts that keep pace with each other are between two windows at the same time.
func (r *Worker) othersAtWork(first *sdk.RecoveryWindow, now []sdk.RecoveryWindow) bool {
	there := map[uint64]bool{}
	for _, w := range now {
		if w.State == sdk.WindowClaimed && w.ID != first.ID && !r.free(&w) && r.claimed[w.ID] != w.Fence {
			return true
		}
		there[w.ID] = true
	}
	return slices.ContainsFunc(r.queue, func(w sdk.RecoveryWindow) bool { return w.State == sdk.WindowOpen && !there[w.ID] })
}

// mayAlternate keeps a typed sink's topics apart, as their tables may refer to each other.
func (r *Worker) mayAlternate(a, b *sdk.RecoveryWindow) bool {
	return !r.cfg.TablePerTopic || a.Stream.Topic == b.Stream.Topic
}

func (d *delivery) readInTurns(ctx context.Context, send func(*sdk.Batch) error) error {
	for some := range slices.Chunk(d.turns(), maxTurns) {
		if err := d.readRaw(ctx, some, send); err != nil {
			return err
		}
	}
	return nil
}

// turns cuts the legs into pieces, in the order in which they are read.
func (d *delivery) turns() (out []sdk.Window) {
	var line [][]sdk.Window
	for i, l := range d.legs {
		line = append(line, cut(l.hulls(), d.r.turnLength(l.w)))
		if i+1 == len(d.legs) || !d.r.mayAlternate(l.w, d.legs[i+1].w) {
			out, line = append(out, alternate(line)...), nil
		}
	}
	return out
}

// turnLength is about a frame of w's records, in positions. It takes a window to have no
// more records than planned, which bounds the turns if its stream is sparser than expected.
func (r *Worker) turnLength(w *sdk.RecoveryWindow) int64 {
	frames := min(r.records(w), float64(r.cfg.WindowRows)) / float64(sdk.DefaultLimits.FrameRecords)
	if frames <= 1 {
		return w.Next - w.From
	}
	return int64(math.Round(float64(w.Next-w.From) / frames))
}

func cut(ws []sdk.Window, length int64) (out []sdk.Window) {
	for _, w := range ws {
		for ; w.Next-w.From > length; w.From += length {
			out = append(out, sdk.Window{Stream: w.Stream, From: w.From, Next: w.From + length})
		}
		out = append(out, w)
	}
	return out
}

// alternate takes one from each list in turn. None may be empty.
func alternate(line [][]sdk.Window) (out []sdk.Window) {
	for ; len(line) > 0; line = line[1:] {
		out = append(out, line[0][0])
		if rest := line[0][1:]; len(rest) > 0 {
			line = append(line, rest)
		}
	}
	return out
}
