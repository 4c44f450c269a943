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

// sinkAwayFor fails each session that is written to, until d has passed.
func sinkAwayFor(d time.Duration) *fakeSink {
	back := time.Now().Add(d)
	return &fakeSink{store: newStore(), script: func(w *fakeWriter, _ *sdk.Batch) bool {
		away := time.Now().Before(back)
		if away {
			w.ses.Fail(errors.New("connection reset"))
		}
		return away
	}}
}

func onceConfig(sink *fakeSink) Config {
	cfg := storeConfig(newTopic(1, 30), sink)
	cfg.SourceCaps.Origin = sdk.OriginNonReplayable
	return cfg
}

func TestADrainGetsMoreTimeWhileTheSinkIsAway(t *testing.T) {
	for name, c := range map[string]struct {
		away, takes time.Duration
		held        int64
		err         error
	}{
		"it returns in time":    {7 * time.Second, 9 * time.Second, 31, nil},
		"it returns too late":   {14 * time.Second, 15 * time.Second, 30, errDrainHeldUp},
		"the senders never end": {2 * time.Second, time.Hour, 30, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			sink := sinkAwayFor(c.away)
			cfg := onceConfig(sink)
			cfg.Source, cfg.SourceCaps.Drains = holdingSource{cfg.Source.(*fakeSource), c.takes}, true
			err := stopAfter(t, time.Second, cfg)
			if held := sink.store.set(part(0)).FirstHole(); held != c.held || !errors.Is(err, c.err) {
				t.Errorf("%s: the sink holds %d: %v", name, held, err)
			}
		})
	}
}

func TestAStopNoticesTheEndOfALongOutage(t *testing.T) {
	for stopAt := time.Minute; stopAt < time.Minute+longestPause; stopAt += time.Second {
		synctest.Test(t, func(t *testing.T) {
			sink := sinkAwayFor(stopAt + 12*time.Second)
			if err := stopAfter(t, stopAt, onceConfig(sink)); err != nil || sink.store.set(part(0)).FirstHole() != 30 {
				t.Errorf("a stop after %v: %v", stopAt, err)
			}
		})
	}
}

func TestRecordsThatComeOnceOutliveTheirSource(t *testing.T) {
	for name, c := range map[string]struct {
		sink     func() *fakeSink
		stopAt   time.Duration
		reopened int
	}{
		"the sink is away":      {func() *fakeSink { return sinkAwayFor(5 * time.Second) }, 10 * time.Second, 1},
		"and twg is stopping":   {func() *fakeSink { return sinkAwayFor(5 * time.Second) }, time.Second / 4, 0},
		"the sink fills a file": {func() *fakeSink { return &fakeSink{store: newStore(), hold: true} }, time.Second, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			sink, sessions := c.sink(), make(chan sdk.Events, 2)
			cfg := onceConfig(sink)
			counted := &countedOpening{cfg.Source, sessions}
			cfg.Source = counted
			time.AfterFunc(time.Second/2, func() {
				first := <-sessions
				counted.Source = neverOpening{} // or the fake would repeat the records
				first.Fail(errors.New("killed"))
			})
			err := stopAfter(t, c.stopAt, cfg)
			if held := sink.store.set(part(0)).FirstHole(); err != nil || held != 30 || len(sessions) != c.reopened {
				t.Errorf("%s: the sink holds %d, the source was reopened %d times: %v", name, held, len(sessions), err)
			}
		})
	}
}

type neverOpening struct{ sdk.Source }

func (neverOpening) Open(ctx context.Context, _ sdk.Events) (sdk.Reader, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestAnAlarmCountsRecordsThatAreGivenUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		sessions := make(chan sdk.Events, 1)
		cfg := onceConfig(&fakeSink{store: newStore(), script: func(_ *fakeWriter, b *sdk.Batch) bool {
			if b.Spans[0].Next == 30 {
				(<-sessions).Lost([]uint64{b.Spans[0].Run})
			}
			return b.Spans[0].From >= 24
		}})
		cfg.Source, cfg.Logger = countedOpening{cfg.Source, sessions}, slog.New(slog.NewTextHandler(&log, nil))
		if err := stopAfter(t, time.Second, cfg); !strings.Contains(log.String(), ": 6 may be lost") {
			t.Errorf("%v\n%s", err, &log)
		}
	})
}

func TestAnAlarmCountsFencedRecords(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		cfg := onceConfig(&fakeSink{store: newStore(), script: func(w *fakeWriter, b *sdk.Batch) bool {
			s := b.Spans[0]
			if s.Next == 30 {
				w.ses.Report(sdk.Receipt{Seq: b.Seq, Outcomes: []sdk.Outcome{{Kind: sdk.Fenced, Stream: s.Stream, Run: s.Run, From: s.From, Next: s.Next}}})
			}
			return s.Next == 30
		}})
		cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
		if err := stopAfter(t, time.Second, cfg); !strings.Contains(log.String(), ": 3 may be lost") {
			t.Errorf("%v\n%s", err, &log)
		}
	})
}

func TestAStopFailsIfItGivesRecordsUp(t *testing.T) {
	for stopAt, want := range map[time.Duration]error{time.Second: errGivenUp, 3 * time.Second: nil} {
		synctest.Test(t, func(t *testing.T) {
			sessions := make(chan sdk.Events, 1)
			cfg := onceConfig(&fakeSink{store: newStore(), script: func(w *fakeWriter, b *sdk.Batch) bool {
				if b.Spans[0].Next < 30 {
					return false
				}
				pause(t.Context(), 2*time.Second)
				(<-sessions).Lost([]uint64{b.Spans[0].Run})
				w.ses.Fail(errors.New("connection reset"))
				return true
			}})
			cfg.Source = countedOpening{cfg.Source, sessions}
			if err := stopAfter(t, stopAt, cfg); !errors.Is(err, want) {
				t.Errorf("a stop after %v: %v, want %v", stopAt, err, want)
			}
		})
	}
}
