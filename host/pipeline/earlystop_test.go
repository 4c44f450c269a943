package pipeline

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// slowOpening takes two seconds to open, and one to be drained.
type slowOpening struct{ *fakeSource }

func (s slowOpening) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	if !pause(ctx, 2*time.Second) {
		return nil, ctx.Err()
	}
	return holdingSource{s.fakeSource, time.Second}.Open(ctx, ev)
}

func stopAfter(t *testing.T, d time.Duration, cfg Config) error {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	cfg.UntilCaughtUp, cfg.ShutdownTimeout = false, 20*time.Second
	return New(cfg).Run(ctx)
}

func TestAStopDrainsASourceThatIsStillOpening(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic := newTopic(1, 30)
		cfg := config(topic, &fakeSink{store: newStore()})
		cfg.Source, cfg.SourceCaps.Drains = slowOpening{cfg.Source.(*fakeSource)}, true
		if err := stopAfter(t, time.Second, cfg); err != nil || topic.committedAt(part(0)) != 31 {
			t.Errorf("committed %d: %v", topic.committedAt(part(0)), err)
		}
	})
}

// countedOpening keeps the events of each session.
type countedOpening struct {
	sdk.Source
	sessions chan sdk.Events
}

func (s countedOpening) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	s.sessions <- ev
	return s.Source.Open(ctx, ev)
}

func TestASourceIsNotReopenedDuringAStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := &fakeSink{store: newStore(), script: func(*fakeWriter, *sdk.Batch) bool { return true }}
		cfg, sessions := config(newTopic(1, 3), silent), make(chan sdk.Events, 2)
		cfg.Source = countedOpening{cfg.Source, sessions}
		time.AfterFunc(2*time.Second, func() { (<-sessions).Fail(errors.New("killed")) })
		if err := stopAfter(t, time.Second, cfg); !errors.Is(err, ErrShutdownTimeout) || len(sessions) > 0 {
			t.Errorf("reopened %d times: %v", len(sessions), err)
		}
	})
}

func TestAStopWaitsForTheSinkIfRecordsComeOnce(t *testing.T) {
	reset, fatal := errors.New("connection reset"), sdk.Errorf(sdk.KindFatal, "write", "no such table")
	for name, c := range map[string]struct {
		origin sdk.Origin
		later  error // the sink's answer, two seconds into the stop
		held   int64
		says   string
	}{
		"it returns":          {sdk.OriginNonReplayable, nil, 3, "<nil>"},
		"it stays away":       {sdk.OriginNonReplayable, reset, 0, "is lost"},
		"it fails for good":   {sdk.OriginNonReplayable, fatal, 0, "no such table"},
		"they can come again": {sdk.OriginResumable, nil, 0, "<nil>"},
	} {
		synctest.Test(t, func(t *testing.T) {
			sink, turn := &fakeSink{store: newStore()}, time.Now().Add(3*time.Second)
			sink.script = func(w *fakeWriter, _ *sdk.Batch) bool {
				err := reset
				if time.Now().After(turn) {
					err = c.later
				}
				if err != nil {
					w.ses.Fail(err)
				}
				return err != nil
			}
			cfg := storeConfig(newTopic(1, 3), sink)
			cfg.SourceCaps.Origin = c.origin
			err := stopAfter(t, time.Second, cfg)
			if held := sink.store.set(part(0)).FirstHole(); held != c.held || !strings.Contains(fmt.Sprint(err), c.says) {
				t.Errorf("%s: the sink holds %d: %v", name, held, err)
			}
		})
	}
}
