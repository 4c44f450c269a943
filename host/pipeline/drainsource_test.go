package pipeline

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// holdingSource holds one more record, which it takes a while to drain.
type holdingSource struct {
	*fakeSource
	takes time.Duration
}

type holdingReader struct {
	*fakeReader
	takes time.Duration
}

func (s holdingSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	r, err := s.fakeSource.Open(ctx, ev)
	return holdingReader{r.(*fakeReader), s.takes}, err
}

func (r holdingReader) Drain(ctx context.Context) error {
	if !pause(ctx, r.takes) {
		return context.Cause(ctx)
	}
	return r.ev.Batch(ctx, &sdk.Batch{Frame: makeFrame(part(0), 30, 31, 10), Spans: []sdk.Span{{Stream: part(0), From: 30, Next: 31, Run: r.runOf(part(0))}}})
}

func TestAStopDrainsTheSourceWithinItsTimeout(t *testing.T) {
	const timeout, never = 20 * time.Second, time.Hour
	for name, c := range map[string]struct {
		drains, untilCaughtUp, silent bool
		takes, took                   time.Duration
		committed                     int64
	}{
		"it is drained":           {drains: true, takes: time.Second, took: time.Second, committed: 31},
		"also when caught up":     {drains: true, untilCaughtUp: true, takes: time.Second, committed: 31},
		"not without capability":  {takes: time.Second, committed: 30},
		"the source hangs":        {drains: true, takes: never, took: timeout / 5, committed: 30},
		"and the sink hangs, too": {drains: true, silent: true, takes: never, took: timeout - closeTimeout},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log strings.Builder
				topic, sink := newTopic(1, 30), &fakeSink{store: newStore()}
				sink.script = func(*fakeWriter, *sdk.Batch) bool { return c.silent }
				cfg := config(topic, sink)
				cfg.UntilCaughtUp, cfg.ShutdownTimeout, cfg.SourceCaps.Drains = c.untilCaughtUp, timeout, c.drains
				cfg.Source, cfg.Logger = holdingSource{cfg.Source.(*fakeSource), c.takes}, slog.New(slog.NewTextHandler(&log, nil))
				stopAt := time.Now().Add(30 * time.Second)
				ctx, cancel := context.WithDeadline(t.Context(), stopAt)
				defer cancel()
				err := New(cfg).Run(ctx)
				took, committed := max(time.Since(stopAt), 0).Round(100*time.Millisecond), topic.committedAt(part(0))
				if took != c.took || committed != c.committed || c.silent != errors.Is(err, ErrShutdownTimeout) {
					t.Errorf("the stop took %v and committed %d: %v", took, committed, err)
				}
				if strings.Contains(log.String(), errDrainTimeout.Error()) != (c.takes == never) {
					t.Errorf("logged:\n%s", &log)
				}
			})
		})
	}
}

func TestADrainWaitsForASilentSinkThatHoldsTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, back := newTopic(1, 3000), time.Now().Add(14*time.Second)
		topic.valueSize = 64 << 10
		cfg := storeConfig(topic, &fakeSink{store: newStore(), script: func(*fakeWriter, *sdk.Batch) bool {
			return !pause(t.Context(), time.Until(back))
		}})
		cfg.Source, cfg.SourceCaps.Drains = holdingSource{cfg.Source.(*fakeSource), time.Hour}, true
		if err := stopAfter(t, time.Second, cfg); !errors.Is(err, errDrainHeldUp) {
			t.Error(err)
		}
	})
}

func TestADrainDoesNotBlameASinkThatIsBackAndFillsAFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := sinkAwayFor(time.Second / 2)
		sink.hold = true
		cfg := onceConfig(sink)
		cfg.Source, cfg.SourceCaps.Drains, cfg.MaxAckDelay = holdingSource{cfg.Source.(*fakeSource), time.Hour}, true, time.Minute
		if err := stopAfter(t, time.Second, cfg); err != nil {
			t.Error(err)
		}
	})
}

func TestADrainWaitsForAStoreThatStartsNoStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(7 * time.Second)
		sink := &fakeSink{store: newStore(), onAcquired: func() error {
			if time.Now().Before(back) {
				return errors.New("connection reset")
			}
			return nil
		}}
		cfg := onceConfig(sink)
		cfg.Source, cfg.SourceCaps.Drains = holdingSource{cfg.Source.(*fakeSource), 9 * time.Second}, true
		err := stopAfter(t, time.Second, cfg)
		if held := sink.store.set(part(0)).FirstHole(); err != nil || held != 31 {
			t.Errorf("the sink holds %d: %v", held, err)
		}
	})
}
