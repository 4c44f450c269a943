package pipeline

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// trickling has one stream whose batches of three records become durable 7 ms apart.
func trickling(cfg *Config, topic *fakeTopic, sink *fakeSink, batches int64) {
	delete(topic.ends, part(1))
	topic.ends[part(0)], cfg.SourceCaps.CostlyCommits = 3*batches, true
	sink.script = func(*fakeWriter, *sdk.Batch) bool {
		time.Sleep(7 * time.Millisecond)
		return false
	}
}

func TestCommitsArePacedOnlyWhereThatRepeatsNothing(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*Config)
		paced  bool
	}{
		"costly, with a store": {func(*Config) {}, true},
		"cheap":                {func(c *Config) { c.SourceCaps.CostlyCommits = false }, false},
		"without a store":      {func(c *Config) { c.SinkCaps = sdk.Capabilities{Durable: true} }, false},
		"by record":            {func(c *Config) { c.Granularity = sdk.GranularityRecord }, false},
		"a topic by record":    {func(c *Config) { c.TopicGranularity = map[string]sdk.Granularity{"t": sdk.GranularityRecord} }, false},
	} {
		t.Run(name, func(t *testing.T) {
			following(t, func(cfg *Config, topic *fakeTopic, sink *fakeSink) {
				trickling(cfg, topic, sink, 120) // 0.84 s; the first look is after one
				c.change(cfg)
			}, func(_ *Pipeline, topic *fakeTopic, _ *fakeSink) {
				if n := len(topic.allCommits()); c.paced && (n < 9 || n > 11) || !c.paced && n < 120 {
					t.Errorf("%d commits", n)
				}
				if at := topic.committedAt(part(0)); at != 360 {
					t.Errorf("committed %d, want 360", at)
				}
			})
		})
	}
}

func TestPacedCommitsKeepNobodyWaiting(t *testing.T) {
	const half = commitInterval / 2
	for name, c := range map[string]struct {
		at    time.Duration
		await func(r *fakeReader, stop func())
	}{
		"a stop": {half, func(_ *fakeReader, stop func()) { stop() }},
		"a revoke": {half, func(r *fakeReader, _ func()) {
			_ = r.ev.Revoking(context.Background(), []uint64{r.runOf(part(0))}, time.Now().Add(time.Minute))
		}},
		"a start": {half, func(r *fakeReader, _ func()) {
			_ = r.ev.Assigned(r.ctx, []sdk.Assignment{{Stream: part(1), Committed: sdk.NoPosition, Initial: sdk.StartEarliest}})
		}},
		"the end of the interval": {commitInterval, func(r *fakeReader, _ func()) {
			_ = r.Drop(r.ctx, []uint64{r.runOf(part(0))}) // or its reports would wake the loop
			time.Sleep(half)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, sink := newTopic(1, 0), &fakeSink{store: newStore()}
				cfg := config(topic, sink)
				trickling(&cfg, topic, sink, 3)
				cfg.UntilCaughtUp = false
				ctx, stop := context.WithCancel(t.Context())
				done, began := make(chan struct{}), time.Now()
				go func() { defer close(done); _ = New(cfg).Run(ctx) }()
				time.Sleep(half)
				before := topic.committedAt(part(0))
				c.await(cfg.Source.(*fakeSource).reader(), stop)
				synctest.Wait()
				if after := topic.committedAt(part(0)); before == 9 || after != 9 || time.Since(began) > c.at {
					t.Errorf("committed %d before and %d after, in %v", before, after, time.Since(began))
				}
				stop()
				<-done
			})
		})
	}
}

func TestPacedCommitsDoNotDelayCatchingUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(1, 0), &fakeSink{store: newStore()}
		cfg, began := config(topic, sink), time.Now()
		trickling(&cfg, topic, sink, 3)
		if _, err := run(t, cfg); err != nil || time.Since(began) >= commitInterval {
			t.Errorf("took %v; error %v", time.Since(began), err)
		}
		wantAll(t, topic, sink.store)
	})
}
