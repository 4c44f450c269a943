package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// endlessSource reports the end 0, as a socket does, whatever it delivers.
type endlessSource struct{ sdk.Source }

type endlessEvents struct{ sdk.Events }

func (s endlessSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	return s.Source.Open(ctx, endlessEvents{ev})
}

func (e endlessEvents) Lag(lags []sdk.Lag) {
	lags[0].End = 0
	e.Events.Lag(lags)
}

func TestRecordsBeyondTheReportedEndAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := onceConfig(sinkAwayFor(time.Minute))
		cfg.Source, cfg.UntilCaughtUp = endlessSource{cfg.Source}, false
		p, _ := launch(t, cfg)
		pause(t.Context(), 40*time.Second)
		if s := p.Status().Streams[0]; s.Lag() != 30 || s.LagAge < 39*time.Second {
			t.Errorf("while the sink is away: %+v", s)
		}
		pause(t.Context(), time.Minute)
		if s := p.Status().Streams[0]; s.LagAge != 0 {
			t.Errorf("afterwards: %+v", s)
		}
	})
}

func TestAStreamThatBeginsAnewForgetsItsEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config(newTopic(1, 0), &fakeSink{store: newStore()})
		cfg.SourceCaps.Renames = true
		a, st := New(cfg).assigned, &stream{key: part(0), target: sdk.NoPosition}
		begin := func(name sdk.Stream, end int64) {
			if _, err := a.beginRun(st, name, 0, sdk.Epoch{}); err != nil {
				t.Fatal(err)
			}
			st.gap = nil
			st.noteEnd(end)
		}
		begin(st.key, 1000)
		a.handleGap(sdk.Gap{Run: st.run, Cause: sdk.GapBegunAnew})
		st.noteEnd(1001)
		a.endRuns(st)
		pause(t.Context(), time.Hour)
		begin(st.successor, 10)
		if age := a.statusOf(st, time.Now(), 0).LagAge; age != 0 || st.target != 10 {
			t.Errorf("the lag is %v old, and the target is %d", age, st.target)
		}
	})
}

func TestAnEndThatIsTakenBackDoesNotAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var st stream
		st.noteEnd(14) // with half a line
		st.noteEnd(10)
		pause(t.Context(), time.Hour)
		st.noteEnd(19)
		if old, fresh := st.lagAge(time.Now(), 0, 19, 0), st.lagAge(time.Now(), 10, 19, 0); old != time.Hour || fresh != 0 {
			t.Errorf("the first line is %v old, and the second %v", old, fresh)
		}
	})
}
