package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// readInOrder sends a leg without a gap.
func (d *delivery) readInOrder(ctx context.Context, l *leg) error {
	for _, i := range l.todo {
		if err := d.skipTo(ctx, l, i.From); err != nil {
			return err
		}
		if err := d.readTo(ctx, l, i.Next); err != nil {
			return err
		}
	}
	return nil
}

// readAbreast sends the first interval of each leg. A jump ends it.
func (d *delivery) readAbreast(ctx context.Context) error {
	var firsts []sdk.Window
	for _, l := range d.legs {
		l.todo, firsts = l.todo[:1], append(firsts, l.window(l.todo[0]))
		if err := d.skipTo(ctx, l, l.todo[0].From); err != nil {
			return err
		}
	}
	err := d.readRaw(ctx, firsts, func(b *sdk.Batch) error {
		if len(b.Spans) == 0 {
			return nil
		}
		l, err := d.legOf(b.Spans[0])
		if err == nil {
			_, err = d.join(ctx, l, b)
		}
		return err
	})
	for i := 0; i < len(d.legs) && err == nil; i++ {
		err = d.passRest(ctx, d.legs[i])
	}
	return err
}

// skipTo leads the sink over positions that are void, pruned or set aside. The lane
// does not hold them.
func (d *delivery) skipTo(ctx context.Context, l *leg, next int64) error {
	l.passed = append(l.passed, coverage.Interval{From: l.at, Next: next})
	return d.passTo(ctx, l, next)
}

// readTo sends what raw holds from l.at to next. Where Replay jumps, the positions
// in between are read by themselves: only the end of a Replay tells whether they
// have no rows or could not be read.
func (d *delivery) readTo(ctx context.Context, l *leg, next int64) error {
	for l.at < next {
		jump, err := d.readJoined(ctx, l, next)
		if jump > 0 {
			err = d.readTo(ctx, l, jump)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

var errJump = errors.New("a replayed batch does not join the one before")

// readJoined replays up to next, or until a batch jumps to a later position.
func (d *delivery) readJoined(ctx context.Context, l *leg, next int64) (jump int64, _ error) {
	l.todo = []coverage.Interval{{From: l.at, Next: next}}
	err := d.readRaw(ctx, []sdk.Window{l.window(l.todo[0])}, func(b *sdk.Batch) (err error) {
		jump, err = d.join(ctx, l, b)
		return err
	})
	if err != nil {
		return jump, err
	}
	return 0, d.passRest(ctx, l)
}

// join sends a batch of l's only interval, unless it jumps.
func (d *delivery) join(ctx context.Context, l *leg, b *sdk.Batch) (jump int64, _ error) {
	next := l.todo[0].Next
	i := slices.IndexFunc(b.Spans, func(s sdk.Span) bool { return s.From < next && s.Next > l.at })
	switch {
	case i < 0:
		return 0, nil
	case b.Spans[i].From > l.at:
		return b.Spans[i].From, errJump
	case b.Frame.Len() == 0:
		return 0, d.passTo(ctx, l, min(b.Spans[i].Next, next))
	}
	l.at = min(b.Spans[i].Next, next)
	return 0, d.sendMissing(ctx, b)
}

// passRest skips the positions after the last batch, if Replay has read them.
func (d *delivery) passRest(ctx context.Context, l *leg) error {
	next := l.todo[0].Next
	if unread := l.read.Missing(coverage.Interval{From: l.at, Next: next}); len(unread) > 0 {
		return fmt.Errorf("raw did not return positions [%d,%d), and the sink must not go on without them", unread[0].From, unread[0].Next)
	}
	return d.passTo(ctx, l, next)
}

// passTo advances the sink over positions without a row.
func (d *delivery) passTo(ctx context.Context, l *leg, next int64) error {
	i := coverage.Interval{From: l.at, Next: next}
	if i.Empty() {
		return nil
	}
	l.at = next
	return d.sendSpan(ctx, l, i)
}
