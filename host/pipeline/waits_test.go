package pipeline

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

type unreachableSink struct{ sdk.Sink }

func (unreachableSink) Open(context.Context, sdk.Session) (sdk.Writer, error) {
	return nil, errors.New("nobody answers")
}

type unreachableSource struct{ sdk.Source }

func (unreachableSource) Open(context.Context, sdk.Events) (sdk.Reader, error) {
	return nil, errors.New("nobody answers")
}

var waitCases = map[string]struct {
	change         func(*Config, *fakeTopic, *fakeSink)
	part           Part
	says           string
	until, routine bool
}{
	"no assignment": {change: func(c *Config, t *fakeTopic, _ *fakeSink) {
		clear(t.ends)
		c.Source = &surveyed{c.Source.(*fakeSource), []surveyState{{list: []sdk.Topic{{Name: "t", Presence: sdk.TopicThere}}}}}
	}, part: PartSource, says: "assigned no stream"},
	"no word":      {change: func(_ *Config, t *fakeTopic, _ *fakeSink) { clear(t.ends) }, part: PartSource, says: "may still be connecting"},
	"source away":  {change: func(c *Config, _ *fakeTopic, _ *fakeSink) { c.Source = unreachableSource{} }, part: PartSource, says: "nobody answers", until: true},
	"commits fail": {change: func(_ *Config, t *fakeTopic, _ *fakeSink) { t.commitErr = errors.New("no coordinator") }, part: PartSource, says: "no coordinator", until: true},
	"starts fail": {change: func(_ *Config, _ *fakeTopic, s *fakeSink) {
		s.onAcquired = func() error { return errors.New("read-only") }
	}, part: PartSource, says: "read-only"},
	"budget": {change: func(c *Config, t *fakeTopic, s *fakeSink) {
		c.MemoryBudget, t.ends[part(0)], s.script = 64<<10, 10_000, silence
	}, part: PartSource, says: "memory_budget"},
	"sink away":    {change: func(c *Config, _ *fakeTopic, _ *fakeSink) { c.Sink = unreachableSink{} }, part: PartSink, says: "nobody answers", until: true},
	"sink refuses": {change: func(_ *Config, _ *fakeTopic, s *fakeSink) { s.script = refusal }, part: PartSink, says: "no space left", until: true},
	"sink silent":  {change: func(_ *Config, _ *fakeTopic, s *fakeSink) { s.script = silence }, part: PartSink, says: "not confirmed"},
	"file open": {change: func(c *Config, _ *fakeTopic, s *fakeSink) {
		c.SinkCaps.HoldsUntilClose, c.MaxAckDelay, s.hold = true, time.Minute, true
	}, part: PartSink, says: "records become durable when the sink completes its file", until: true, routine: true},
	"file overdue": {change: func(c *Config, _ *fakeTopic, s *fakeSink) {
		c.SinkCaps.HoldsUntilClose, c.MaxAckDelay, s.script = true, time.Second, silence
	}, part: PartSink, says: "not confirmed"},
}

func TestAPipelineSaysWhyItStandsStill(t *testing.T) {
	for name, c := range waitCases {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink := newTopic(1, 30), &fakeSink{store: newStore()}
				cfg := config(topic, sink)
				cfg.UntilCaughtUp = false
				c.change(&cfg, topic, sink)
				waits := waitsAfter(t, cfg, 20*time.Second)
				if !slices.ContainsFunc(waits, func(w Wait) bool {
					age := time.Since(w.Since)
					return w.Part == c.part && strings.Contains(w.Reason, c.says) && w.Until.After(time.Now()) == c.until &&
						w.Routine == c.routine && age > 15*time.Second && age <= 20*time.Second
				}) {
					t.Errorf("%+v", waits)
				}
			})
		})
	}
}

func waitsAfter(t *testing.T, cfg Config, d time.Duration) []Wait {
	p, done := New(cfg), make(chan struct{})
	go func() { defer close(done); _ = p.Run(t.Context()) }()
	t.Cleanup(func() { <-done })
	time.Sleep(d)
	return p.Status().Waits
}

func TestAPipelineThatHasCaughtUpDoesNotWait(t *testing.T) {
	following(t, func(*Config, *fakeTopic, *fakeSink) {}, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		if w := p.Status().Waits; len(w) > 0 {
			t.Errorf("%+v", w)
		}
	})
}

func TestAnOutdatedEndIsNotBelowWhatIsCommitted(t *testing.T) {
	var src *fakeSource
	following(t, func(c *Config, _ *fakeTopic, _ *fakeSink) { src = c.Source.(*fakeSource) }, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		synctest.Wait()
		r := src.reader()
		r.ev.Lag([]sdk.Lag{{Stream: part(0), Run: r.runOf(part(0)), End: 12}})
		if s := p.Status().Streams[0]; s.Committed != 30 || s.End != 30 {
			t.Errorf("%+v", s)
		}
	})
}

func TestAFileWithoutRecordsIsNotSaidToHaveAny(t *testing.T) {
	var src *fakeSource
	following(t, func(c *Config, topic *fakeTopic, s *fakeSink) {
		src, topic.initial = c.Source.(*fakeSource), sdk.StartLatest
		c.SinkCaps.HoldsUntilClose, c.MaxAckDelay, s.hold = true, time.Minute, true
	}, func(p *Pipeline, _ *fakeTopic, _ *fakeSink) {
		synctest.Wait()
		r := src.reader()
		r.send(t.Context(), sdk.Start{Stream: part(0), Run: r.runOf(part(0))}, 30, 30)
		synctest.Wait()
		if w := p.Status().Waits; len(w) != 1 || !strings.HasPrefix(w[0].Reason, "positions become durable") {
			t.Errorf("%+v", w)
		}
	})
}
