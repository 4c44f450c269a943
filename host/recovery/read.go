package recovery

import (
	"context"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// readAll replays the legs and sends what they lack.
func (d *delivery) readAll(ctx context.Context) error {
	switch {
	case d.r.cfg.InOrder == nil:
		return d.readHoles(ctx)
	case len(d.legs) == 1:
		return d.readInOrder(ctx, d.legs[0])
	}
	return d.readAbreast(ctx)
}

func (d *delivery) readHoles(ctx context.Context) error {
	send := func(b *sdk.Batch) error { return d.sendMissing(ctx, b) }
	if len(d.legs) > 1 && d.r.abreast() > 1 && !d.r.cfg.RawInFiles { // files have the streams mixed already
		return d.readInTurns(ctx, send)
	}
	if len(d.legs) > 1 {
		var all []sdk.Window
		for _, l := range d.legs {
			all = append(all, l.hulls()...)
		}
		return d.readRaw(ctx, all, send)
	}
	for _, hull := range d.legs[0].hulls() { // a search needs them in order
		if err := d.readRaw(ctx, []sdk.Window{hull}, send); err != nil {
			return err
		}
	}
	return nil
}

// maxReplayGap is the largest gap, in positions, between two holes that are replayed
// as one.
const maxReplayGap = 1024

// hulls joins the holes that are near each other.
func (l *leg) hulls() (out []sdk.Window) {
	for _, i := range l.todo {
		if n := len(out) - 1; n >= 0 && i.From-out[n].Next <= maxReplayGap {
			out[n].Next = i.Next
			continue
		}
		out = append(out, l.window(i))
	}
	return out
}

func (l *leg) window(i coverage.Interval) sdk.Window {
	return sdk.Window{Stream: l.w.Stream, From: i.From, Next: i.Next}
}

// noteRead notes the spans that a replay has read to its end, including positions
// without a row. It returns the replay's error.
func (d *delivery) noteRead(spans []sdk.Span, err error) error {
	if err != nil {
		return err
	}
	for _, s := range spans {
		if l := d.byStream[s.Stream]; l != nil {
			for _, i := range within(l.todo, s.From, s.Next) {
				l.read.AddHeld(i)
			}
		}
	}
	return nil
}

// bare returns the positions that were read and have no row.
func (l *leg) bare() []coverage.Interval { return without(l.read.Held(), &l.sent) }

// legOf returns the leg that a replayed span belongs to.
func (d *delivery) legOf(s sdk.Span) (*leg, error) {
	if l := d.byStream[s.Stream]; l != nil {
		return l, nil
	}
	return nil, sdk.Errorf(sdk.KindFatal, "replay", "raw sent %s for a window of %s", s.Stream, d.legs[0].w.Stream)
}
