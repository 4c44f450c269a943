package pipeline

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
)

// standby copies the store. failOver puts the copy in its place, and breaks no session.
func (s *fakeStore) standby() (failOver func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	old := newStore()
	old.ledger.Apply(s.ledger.Snapshot())
	for k, rows := range s.rows {
		old.rows[k] = maps.Clone(rows)
	}
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.ledger, s.rows = old.ledger, old.rows
	}
}

func (t *fakeTopic) change(f func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f()
}

func (r *fakeReader) revoke(s sdk.Stream) {
	_ = r.ev.Revoking(r.ctx, []uint64{r.runOf(s)}, time.Now().Add(time.Second))
}

// elapse lets virtual time pass.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func TestFailoverWhileIdle(t *testing.T) {
	for name, c := range map[string]struct {
		position             sdk.PositionRegime
		beforeStart, revoked bool
		alarms, rows         int
	}{
		"a group":                    {position: sdk.PositionBroker, alarms: 1, rows: 60},
		"a file":                     {position: sdk.PositionStore, alarms: 1, rows: 60},
		"a file's epoch too":         {position: sdk.PositionStore, beforeStart: true, alarms: 2, rows: 60},
		"a finished file":            {position: sdk.PositionStore, revoked: true, alarms: 1, rows: 30},
		"another member's partition": {position: sdk.PositionBroker, revoked: true, rows: 30},
	} {
		t.Run(name, func(t *testing.T) {
			var source *fakeSource
			var failOver func()
			following(t, func(cfg *Config, _ *fakeTopic, sink *fakeSink) {
				source, cfg.SourceCaps.Position, failOver = cfg.Source.(*fakeSource), c.position, sink.store.standby()
			}, func(p *Pipeline, topic *fakeTopic, sink *fakeSink) {
				if !c.beforeStart {
					failOver = sink.store.standby()
				}
				topic.change(func() { topic.ends[part(0)] = 60 })
				elapse(time.Second)
				if c.revoked {
					source.reader().revoke(part(0))
				}
				failOver()
				elapse(time.Minute)
				if s, rows := p.Status(), len(sink.store.rows[part(0)]); rows != c.rows || s.Alarms != c.alarms || s.SourceRestarts > 0 {
					t.Errorf("%d rows, %d alarms, the source reopened %d times; want %+v", rows, s.Alarms, s.SourceRestarts, c)
				}
			})
		})
	}
}

func TestAForgottenLatestStartHalts(t *testing.T) {
	for _, stopAfter := range []time.Duration{2 * time.Second, time.Minute} {
		synctest.Test(t, func(t *testing.T) {
			topic, sink := newTopic(1, 30), &fakeSink{store: newStore()}
			topic.initial = sdk.StartLatest
			cfg := storeConfig(topic, sink)
			time.AfterFunc(time.Second, sink.store.standby())
			if err := runFor(t, cfg, stopAfter); !errors.Is(err, errFellBack) || !strings.Contains(err.Error(), "is skipped") {
				t.Errorf("a run of %v ended with %v", stopAfter, err)
			}
		})
	}
}

// unlinkingSource has stream 1 only until it is opened again, like a deleted file.
type unlinkingSource struct{ *fakeSource }

func (s unlinkingSource) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	if s.reader() != nil {
		s.topic.change(func() { delete(s.topic.ends, part(1)); clear(s.topic.committed) })
	}
	return s.fakeSource.Open(ctx, slowEvents{ev})
}

// slowEvents lets the host act between two batches.
type slowEvents struct{ sdk.Events }

func (e slowEvents) Batch(ctx context.Context, b *sdk.Batch) error {
	pause(ctx, time.Millisecond)
	return e.Events.Batch(ctx, b)
}

// The failover meets the last write of a file that has ended, after another was revoked.
func TestCatchingUpIncludesWhatAFailoverLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(2, 30), &fakeSink{store: newStore()}
		topic.ends[part(1)] = 600
		cfg, failOver, began := storeConfig(topic, sink), sink.store.standby(), time.Now()
		source := unlinkingSource{cfg.Source.(*fakeSource)}
		cfg.Source = source
		sink.script = func(_ *fakeWriter, b *sdk.Batch) bool {
			return b.Spans[0].Next == 600 && time.Since(began) < time.Second
		}
		time.AfterFunc(time.Second, func() {
			r := source.reader()
			r.revoke(part(0))
			r.ev.Ended([]uint64{r.runOf(part(1))})
			failOver()
		})
		_, err := run(t, cfg)
		if revoked, ended := len(sink.store.rows[part(0)]), len(sink.store.rows[part(1)]); err != nil || revoked != 30 || ended != 600 {
			t.Errorf("%d of 30 rows of the revoked file, %d of 600 of the other: %v", revoked, ended, err)
		}
	})
}

func TestWitnessesAreThoseWrittenLast(t *testing.T) {
	const n = 10 * keptWitnesses
	w := witnesses{}
	for i := range n {
		w.add([]*stream{{key: part(i), run: 1, lastReceipt: uint64(n - i)}})
	}
	for i := range keptWitnesses {
		if _, ok := w[part(i)]; !ok || len(w) > 2*keptWitnesses {
			t.Fatalf("%d witnesses; has stream %d: %t", len(w), i, ok)
		}
	}
}

func TestAStreamThatLostOnlyItsEpochGoesOn(t *testing.T) {
	var failOver func()
	following(t, func(cfg *Config, topic *fakeTopic, sink *fakeSink) {
		cfg.SourceCaps.Position, topic.ends[part(1)], failOver = sdk.PositionStore, 0, sink.store.standby()
	}, func(_ *Pipeline, topic *fakeTopic, sink *fakeSink) {
		failOver()
		elapse(time.Minute)
		topic.change(func() { topic.ends[part(1)] = 30 })
		elapse(time.Minute)
		wantAll(t, topic, sink.store)
	})
}
