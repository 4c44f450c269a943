package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// While a host is slow to act on a gap, the log is cut lower, and another host begins the successor there.
func TestOutdatedGapSkipsNothingOfASuccessor(t *testing.T) {
	const lowerCut = 10
	for name, gap := range map[string]sdk.Gap{
		"cut":       {Wanted: 30, Available: 20, Cause: sdk.GapDiverged},
		"retention": {Wanted: 30, Available: 40, Cause: sdk.GapOutOfRange},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink, successor := newTopic(1, 30), &fakeSink{store: newStore()}, offsetstore.Successor(part(0))
				cfg, src := config(topic, sink), strictSource(topic)
				cfg.Source, cfg.SourceCaps.Renames, cfg.OnDivergence, cfg.OnGap = src, true, DivergenceNewIncarnation, GapContinue
				started := sdk.NoPosition
				src.refuseStart = func(starts []sdk.Start) error {
					if starts[0].Name() != successor {
						return nil
					}
					started = starts[0].Position
					return errGone
				}
				time.AfterFunc(time.Second, func() {
					sink.store.mu.Lock()
					defer sink.store.mu.Unlock()
					sink.store.book(successor, ledger.Delta{Void: []coverage.Void{offsetstore.Begins(lowerCut)}})
					gap.Stream, gap.Run = part(0), src.reader().runOf(part(0))
					src.reader().ev.Gap(gap)
				})
				err := runFor(t, cfg, time.Minute)
				if hole := sink.store.set(successor).FirstHole(); err != nil || hole != lowerCut || started != lowerCut {
					t.Errorf("the successor is covered up to %d and started at %d, want %d (%v)", hole, started, lowerCut, err)
				}
			})
		})
	}
}

// Its name is new to the source's server even if its position is not.
func TestSuccessorsStartIsCommitted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic := newTopic(1, 30)
		cfg, src := config(topic, &fakeSink{store: newStore()}), &fakeSource{topic: topic}
		cfg.Source, cfg.SourceCaps.Renames, cfg.OnDivergence = src, true, DivergenceNewIncarnation
		time.AfterFunc(time.Second, func() {
			src.reader().ev.Gap(sdk.Gap{Stream: part(0), Run: src.reader().runOf(part(0)), Wanted: 31, Available: 30, Cause: sdk.GapDiverged})
		})
		err := runFor(t, cfg, time.Minute)
		if at := topic.committedAt(offsetstore.Successor(part(0))); err != nil || at != 30 {
			t.Errorf("committed at %d (%v), want 30", at, err)
		}
	})
}

// The end that a run set out for may never come again once the log is cut.
func TestCatchingUpEndsWhereTheCutLogDoes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic := newTopic(1, 30)
		cfg, src := config(topic, &fakeSink{store: newStore()}), strictSource(topic)
		cfg.Source, cfg.SourceCaps.Renames, cfg.OnDivergence = src, true, DivergenceNewIncarnation
		src.refuseStart = func(starts []sdk.Start) error {
			if st := starts[0]; st.Name() == part(0) {
				ev, oldEnd := src.reader().ev, []sdk.Lag{{Stream: st.Stream, Run: st.Run, End: 100}}
				ev.Lag(oldEnd)
				time.AfterFunc(time.Second, func() {
					ev.Gap(sdk.Gap{Stream: st.Stream, Run: st.Run, Wanted: 31, Available: 30, Cause: sdk.GapDiverged})
					ev.Lag(oldEnd)
				})
			}
			return nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		err := New(cfg).Run(ctx)
		if at := topic.committedAt(offsetstore.Successor(part(0))); err != nil || ctx.Err() != nil || at != 30 {
			t.Errorf("ended with %v (%v), committed at %d", err, ctx.Err(), at)
		}
	})
}
