package pipeline

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/ledger"
)

// A secondary that takes a second for each batch has most of a stream in its queue
// when the stream is revoked.
func TestQueuedSpansOfARevokedStream(t *testing.T) {
	for name, c := range map[string]struct {
		position sdk.PositionRegime
		again    int64 // where it starts again; 0: it does not
		live     bool
	}{
		"go to recovery if another host may get the stream": {sdk.PositionBroker, 0, false},
		"also if this one does":                             {sdk.PositionBroker, 30, false},
		"are delivered if none can":                         {sdk.PositionStore, 0, true},
		"also when the stream goes on":                      {sdk.PositionStore, 30, true},
		"but not if it starts elsewhere":                    {sdk.PositionStore, 40, false},
	} {
		t.Run(name, func(t *testing.T) {
			var source *fakeSource
			slow := &fakeSink{store: newStore(), script: func(w *fakeWriter, b *sdk.Batch) bool {
				time.Sleep(time.Second)
				w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Durable, ""))
				return true
			}}
			following(t, func(cfg *Config, topic *fakeTopic, raw *fakeSink) {
				delete(topic.ends, part(1))
				source, cfg.SourceCaps.Position = cfg.Source.(*fakeSource), c.position
				cfg.Role, cfg.Sink, cfg.Secondaries = RoleIngest, ingestStore{fakeSink: raw}, []Secondary{{Name: "copy", Sink: slow}}
			}, func(p *Pipeline, topic *fakeTopic, raw *fakeSink) {
				r := source.reader()
				if err := r.ev.Revoking(context.Background(), []uint64{r.runOf(part(0))}, time.Now().Add(time.Second)); err != nil {
					t.Error(err)
				}
				if c.again > 0 {
					raw.store.hold(part(0), coverage.Interval{Next: c.again})
					topic.mu.Lock()
					topic.ends[part(0)] = c.again
					topic.mu.Unlock()
					r.announce()
					time.Sleep(3 * time.Second) // some receipts are recorded, not all
					if floor := liveFloor(raw); (floor < c.again) != c.live {
						t.Errorf("the live floor is %d", floor)
					}
				}
				time.Sleep(time.Minute)
				if got := p.Status().Secondaries[0].Live.Delivered; (got == 30) != c.live {
					t.Errorf("%d of 30 records were delivered live", got)
				}
			})
		})
	}
}

func liveFloor(raw *fakeSink) int64 {
	raw.store.mu.Lock()
	defer raw.store.mu.Unlock()
	return raw.store.ledger.Account(ledger.Key{Lane: "copy", Stream: part(0)}).Floor
}

func TestStopDoesNotWaitForARevokeWhileTheSinkIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sink := &loadSink{fakeSink: &fakeSink{store: newStore(), script: silence}}
		cfg := config(newTopic(1, 30), sink.fakeSink)
		cfg.Sink = sink
		time.AfterFunc(time.Second, func() {
			sink.down.Store(true)
			sink.mu.Lock()
			w := sink.writer
			sink.mu.Unlock()
			w.ses.Fail(errors.New("connection reset"))
			r := cfg.Source.(*fakeSource).reader()
			_ = r.ev.Revoking(r.ctx, []uint64{r.runOf(part(0))}, time.Now().Add(time.Hour))
		})
		began := time.Now()
		if err := runFor(t, cfg, 5*time.Second); err != nil || time.Since(began) > 6*time.Second {
			t.Errorf("ended after %s with %v", time.Since(began), err)
		}
	})
}
