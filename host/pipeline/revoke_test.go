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

// slowSecondary takes a second for each batch, so it has most of a stream in its queue
// when the stream is revoked.
func slowSecondary() *fakeSink {
	return &fakeSink{store: newStore(), script: func(w *fakeWriter, b *sdk.Batch) bool {
		time.Sleep(time.Second)
		w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Durable, ""))
		return true
	}}
}

// afterRevoke calls look, in virtual time, once a stream of 30 records has been revoked.
func afterRevoke(t *testing.T, position sdk.PositionRegime, raw func(*fakeWriter, *sdk.Batch) bool, second sdk.Sink, look func(*Pipeline, *fakeReader, *fakeSink)) {
	var source *fakeSource
	following(t, func(cfg *Config, topic *fakeTopic, sink *fakeSink) {
		delete(topic.ends, part(1))
		source, cfg.SourceCaps.Position, sink.script = cfg.Source.(*fakeSource), position, raw
		cfg.Role, cfg.Sink, cfg.Secondaries = RoleIngest, ingestStore{fakeSink: sink}, []Secondary{{Name: "copy", Sink: second}}
	}, func(p *Pipeline, _ *fakeTopic, sink *fakeSink) {
		r := source.reader()
		if err := r.ev.Revoking(context.Background(), []uint64{r.runOf(part(0))}, time.Now().Add(time.Second)); err != nil {
			t.Error(err)
		}
		look(p, r, sink)
	})
}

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
			afterRevoke(t, c.position, nil, slowSecondary(), func(p *Pipeline, r *fakeReader, raw *fakeSink) {
				if c.again > 0 {
					raw.store.hold(part(0), coverage.Interval{Next: c.again})
					r.topic.mu.Lock()
					r.topic.ends[part(0)] = c.again
					r.topic.mu.Unlock()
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

// A deleted file never starts again, so a kill would leave its floor below what the lane held.
func TestLaneWithoutASessionLeavesAShelvedStreamToRecovery(t *testing.T) {
	away := &loadSink{fakeSink: &fakeSink{store: newStore()}}
	away.down.Store(true)
	afterRevoke(t, sdk.PositionStore, nil, away, func(_ *Pipeline, _ *fakeReader, raw *fakeSink) {
		if floor := liveFloor(raw); floor != 30 {
			t.Errorf("the live floor is %d, want 30", floor)
		}
	})
}

func TestLaneForgetsAShelvedStreamThatItHasDelivered(t *testing.T) {
	afterRevoke(t, sdk.PositionStore, nil, slowSecondary(), func(p *Pipeline, _ *fakeReader, raw *fakeSink) {
		time.Sleep(time.Minute)
		p.secondaries.recordCoverage(context.Background())
		if floor, known := liveFloor(raw), p.secondaries.lanes[0].Continues(part(0), 30); floor != 30 || known {
			t.Errorf("the live floor is %d; the lane knows the stream: %t", floor, known)
		}
	})
}

func TestRevokeThatRunsOutOfTimeShelvesNothing(t *testing.T) {
	lastIsLate := func(w *fakeWriter, b *sdk.Batch) bool {
		late := b.Spans[0].Next == 30
		if late {
			time.AfterFunc(5*time.Second, func() { w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Durable, "")) })
		}
		return late
	}
	afterRevoke(t, sdk.PositionStore, lastIsLate, slowSecondary(), func(p *Pipeline, _ *fakeReader, _ *fakeSink) {
		time.Sleep(time.Minute)
		if got := p.Status().Secondaries[0].Live.Delivered; got == 0 || got >= 27 {
			t.Errorf("%d of the 27 durable records were delivered live, want only those sent before the revoke", got)
		}
	})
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
