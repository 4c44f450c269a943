package recovery

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// believer is a store that believes something of a lane, and a sink that holds
// something. what it was asked is noted in its order.
type believer struct {
	sdk.RecoveryStore
	believes, holds map[sdk.Stream][]coverage.Interval
	asked           []string
	lost            map[sdk.Stream][]coverage.Interval
}

func (b *believer) Streams(context.Context) (out []sdk.Stream, _ error) {
	for s := range b.believes {
		out = append(out, s)
	}
	return out, nil
}

func (b *believer) Coverage(_ context.Context, lane string, streams []sdk.Stream) (out []sdk.StreamCoverage, _ error) {
	b.asked = append(b.asked, lane)
	from := b.believes
	if lane == sdk.LaneOwn {
		from = b.holds
	}
	for _, s := range streams {
		set := &coverage.Set{}
		for _, i := range from[s] {
			set.AddHeld(i)
		}
		out = append(out, sdk.StreamCoverage{Stream: s, Set: set})
	}
	return out, nil
}

func (b *believer) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	return b.Coverage(ctx, sdk.LaneOwn, streams)
}

func (b *believer) Record(_ context.Context, _ string, recs []sdk.CoverageRecord) error {
	b.lost = map[sdk.Stream][]coverage.Interval{}
	for _, r := range recs {
		b.lost[r.Stream] = r.Lost
	}
	return nil
}

func TestWhatASinkLostIsTakenBack(t *testing.T) {
	one, two := sdk.Stream{Topic: "t", Partition: 1}, sdk.Stream{Topic: "t", Partition: 2}
	type sets = map[sdk.Stream][]coverage.Interval
	for name, c := range map[string]struct {
		believes, holds, lost sets
		n                     int64
	}{
		"nothing is known":    {sets{one: nil}, nil, nil, 0},
		"it has all":          {sets{one: {{From: 0, Next: 9}}}, sets{one: {{From: 0, Next: 9}}}, nil, 0},
		"it has more":         {sets{one: {{From: 3, Next: 5}}}, sets{one: {{From: 0, Next: 9}}}, nil, 0},
		"it was emptied":      {sets{one: {{From: 0, Next: 9}}, two: {{From: 4, Next: 5}}}, nil, sets{one: {{From: 0, Next: 9}}, two: {{From: 4, Next: 5}}}, 10},
		"it is an older one":  {sets{one: {{From: 0, Next: 9}}, two: {{From: 4, Next: 5}}}, sets{one: {{From: 0, Next: 2}, {From: 4, Next: 5}}, two: {{From: 4, Next: 5}}}, sets{one: {{From: 2, Next: 4}, {From: 5, Next: 9}}}, 6},
		"it knows of another": {sets{one: {{From: 0, Next: 1}}}, sets{two: {{From: 0, Next: 1}}}, sets{one: {{From: 0, Next: 1}}}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			b := &believer{believes: c.believes, holds: c.holds}
			n, streams, err := comparison{store: b, lane: "lake", sink: b}.correct(t.Context())
			if err != nil || n != c.n || streams != len(c.lost) || !reflect.DeepEqual(b.lost, c.lost) {
				t.Errorf("%d positions of %d streams, %v: %v, want %v", n, streams, err, b.lost, c.lost)
			}
			if fmt.Sprint(b.asked[:2]) != "[lake ]" {
				t.Errorf("asked %q: what is believed has to be read before the sink is asked", b.asked)
			}
		})
	}
}

// A worker asks before it says that nothing is missing, again when work has
// failed, and now and then.
func TestNothingIsMissingOnlyOnceTheSinkWasAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		away, asked, fails := errors.New("the sink is away"), 0, 1
		w := New(Config{Lane: "copy", Store: &shaky{}, LeaseTTL: time.Second, Interval: time.Second, Logger: slog.New(slog.DiscardHandler),
			Check: func(context.Context) (int64, error) {
				if asked++; asked <= fails {
					return 0, away
				}
				return 0, nil
			}})
		once := func(want error, times int) {
			t.Helper()
			if _, err := w.Once(t.Context(), nil, Options{}); !errors.Is(err, want) || asked != times {
				t.Errorf("%v, asked %d times; want %v and %d", err, asked, want, times)
			}
		}
		once(away, 1)
		once(nil, 2)
		once(nil, 2)
		time.Sleep(CheckEvery)
		once(nil, 3)
		asked, fails = 0, 99
		time.Sleep(CheckEvery)
		if _, err := w.All(t.Context()); !errors.Is(err, away) {
			t.Errorf("all is said to be there: %v", err)
		}
	})
}

// writes keeps what it is sent and answers at once.
type writes struct {
	s   *session
	got []sdk.Span
}

func (w *writes) Write(_ context.Context, b *sdk.Batch) error {
	if b.NumRows() != 0 || b.Frame.Len() != 0 {
		return errors.New("a batch with rows")
	}
	w.got = append(w.got, b.Spans...)
	w.s.handleReceipt(sdk.AllDurable(w.s.id, b))
	return nil
}
func (*writes) Close(context.Context) error { return nil }

// A sink that notes what it holds hears of positions without a record, too.
func TestSpansWithoutRowsAreSentToWhoNotesThem(t *testing.T) {
	s := sdk.Stream{Topic: "t"}
	life, end := context.WithCancel(t.Context())
	defer end()
	ses := &session{open: map[uint64]*part{}, answers: answers{}, changed: make(chan struct{}, 1), life: life, end: end}
	w := &writes{s: ses}
	ses.w = w
	d, l := deliveryOf(New(Config{Lane: "copy", Logger: slog.New(slog.DiscardHandler)}), ses, s)
	l.read.AddHeld(coverage.Interval{From: 0, Next: 20})
	l.sent.AddHeld(coverage.Interval{From: 5, Next: 9})
	if err := d.sendEmptySpans(t.Context()); err != nil {
		t.Fatal(err)
	}
	held := ses.takeAnswers().of(s).held
	if got := fmt.Sprint(held.Held()); got != "[{0 5} {9 20}]" || len(w.got) != 2 || ses.unanswered() != 0 {
		t.Errorf("held %s of %v", got, w.got)
	}
}
