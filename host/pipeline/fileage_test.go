package pipeline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/flow"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/sink"
	"github.com/twg-io/twg/sdk"
)

func parquetOn(t *testing.T, m *disk.Mem) (sdk.Sink, sdk.Capabilities) {
	s := sink.NewOn(func(string, bool) (disk.Dir, error) { return m.Dir(), nil })
	caps, diags := s.Configure(sdk.NewSettings([]byte(`{"dir":"mem","compression":"none"}`)))
	if diags.HasErrors() {
		t.Fatal(diags)
	}
	return s, caps
}

// withParquetLanes has a raw directory and a secondary one, with default settings.
func withParquetLanes(t *testing.T, c *Config, raw, second *disk.Mem) {
	c.Sink, c.SinkCaps = parquetOn(t, raw)
	s, caps := parquetOn(t, second)
	c.Role, c.FileAge = RoleIngest, caps.MaxFileAge
	c.Secondaries = []Secondary{{Name: "copy", Sink: s, Caps: caps, FileAge: caps.MaxFileAge}}
}

func TestSlowTopicLeavesAFileAMinute(t *testing.T) {
	for _, counted := range []string{"raw", "secondary"} {
		dirs := map[string]*disk.Mem{"raw": disk.NewMem(), "secondary": disk.NewMem()}
		following(t, func(c *Config, _ *fakeTopic, _ *fakeSink) {
			withParquetLanes(t, c, dirs["raw"], dirs["secondary"])
			if counted == "secondary" {
				c.FileAge = 0 // so that records trickle into it too
			}
		}, func(_ *Pipeline, topic *fakeTopic, _ *fakeSink) {
			before, _ := dirs[counted].Dir().List()
			for range 200 {
				topic.mu.Lock()
				topic.ends[part(0)]++
				topic.mu.Unlock()
				time.Sleep(3 * time.Second)
			}
			after, _ := dirs[counted].Dir().List()
			if n := len(after) - len(before); n < 8 || n > 10 {
				t.Errorf("%s: %d files in ten minutes", counted, n)
			}
		})
	}
}

func TestWhatDoesNotWaitForTheFileAge(t *testing.T) {
	var source *fakeSource
	for name, c := range map[string]struct {
		change func(*Config)
		act    func(*fakeSink)
		within time.Duration
	}{
		"catching up":         {change: func(c *Config) { c.UntilCaughtUp = true }},
		"a full budget":       {change: func(c *Config) { c.MemoryBudget = 1 << 10 }},
		"a sink that is late": {change: func(c *Config) { c.FileAge = time.Minute }, within: 70 * time.Second},
		"a small lane": {within: 10 * time.Second, change: func(c *Config) {
			withParquetLanes(t, c, disk.NewMem(), disk.NewMem())
			c.Secondaries[0].Buffer = 1 << 10
		}},
		"a revoke": {act: func(*fakeSink) {
			r := source.reader()
			_ = r.ev.Revoking(context.Background(), []uint64{r.runOf(part(0))}, time.Now().Add(time.Second))
		}},
		"a retry": {within: 12 * time.Second, act: func(s *fakeSink) {
			s.mu.Lock()
			w := s.writer
			s.mu.Unlock()
			w.ses.Fail(errors.New("disk full"))
		}},
	} {
		following(t, func(cfg *Config, _ *fakeTopic, s *fakeSink) {
			s.hold, cfg.FileAge, source = true, time.Hour, cfg.Source.(*fakeSource)
			if c.change != nil {
				c.change(cfg)
			}
		}, func(_ *Pipeline, topic *fakeTopic, s *fakeSink) {
			if c.act != nil {
				c.act(s)
			}
			time.Sleep(c.within + 2*time.Second)
			if topic.committedAt(part(0)) <= 0 {
				t.Errorf("%s waits", name)
			}
		})
	}
}

func TestStopDoesNotWaitForTheFileAge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, second, began := newTopic(1, 30), disk.NewMem(), time.Now()
		cfg := config(topic, nil)
		cfg.UntilCaughtUp = false
		withParquetLanes(t, &cfg, disk.NewMem(), second)
		err := runFor(t, cfg, time.Second)
		if err != nil || time.Since(began) > 3*time.Second || topic.committedAt(part(0)) != 30 || second.Bytes("000000000001.parquet") == nil {
			t.Errorf("ended after %s with %v, committed %d", time.Since(began), err, topic.committedAt(part(0)))
		}
	})
}

func TestFillingAFileIsNotStuck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		silent := &fakeSink{store: newStore(), script: func(*fakeWriter, *sdk.Batch) bool { return true }}
		cfg, began := config(newTopic(1, 30), silent), time.Now()
		cfg.UntilCaughtUp, cfg.FileAge, cfg.FlowControl.Memory = false, 7*time.Minute, memoryAt(.85)
		err := runFor(t, cfg, time.Hour)
		if want := cfg.FileAge + flow.DefaultStuck.Exit; !errors.Is(err, ErrStuck) || time.Since(began).Truncate(time.Minute) != want {
			t.Errorf("ended after %s with %v, want it stuck after %s", time.Since(began), err, want)
		}
	})
}
