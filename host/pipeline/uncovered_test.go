package pipeline

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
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

// elapse lets virtual time pass.
func elapse(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func TestFailoverWhileIdle(t *testing.T) {
	for name, c := range map[string]struct {
		position                      sdk.PositionRegime
		beforeStart, revoked, deleted bool
		reopened, alarms, rows        int
	}{
		"a group":                    {position: sdk.PositionBroker, alarms: 1, rows: 60},
		"a file":                     {position: sdk.PositionStore, alarms: 1, rows: 60},
		"a file's epoch too":         {position: sdk.PositionStore, beforeStart: true, reopened: 1, alarms: 1, rows: 60},
		"a finished file":            {position: sdk.PositionStore, revoked: true, reopened: 1, alarms: 1, rows: 60},
		"a deleted file":             {position: sdk.PositionStore, revoked: true, deleted: true, reopened: 1, alarms: 1, rows: 30},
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
				if r := source.reader(); c.revoked {
					_ = r.ev.Revoking(r.ctx, []uint64{r.runOf(part(0))}, time.Now().Add(time.Second))
				}
				if c.deleted {
					topic.change(func() { delete(topic.ends, part(0)) })
				}
				if c.position == sdk.PositionStore {
					topic.change(func() { clear(topic.committed) })
				}
				failOver()
				elapse(time.Minute)
				if s, rows := p.Status(), len(sink.store.rows[part(0)]); rows != c.rows || s.Alarms != c.alarms || s.SourceRestarts != c.reopened {
					t.Errorf("%d rows, %d alarms, the source reopened %d times; want %+v", rows, s.Alarms, s.SourceRestarts, c)
				}
			})
		})
	}
}

func TestAForgottenLatestStartHalts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, sink := newTopic(1, 30), &fakeSink{store: newStore()}
		topic.initial = sdk.StartLatest
		cfg := storeConfig(topic, sink)
		time.AfterFunc(time.Second, sink.store.standby())
		if err := runFor(t, cfg, time.Minute); !errors.Is(err, errFellBack) || !strings.Contains(err.Error(), "is skipped") {
			t.Errorf("ended with %v", err)
		}
	})
}

// watchedStore notes when coverage is read, and fails the next read on request.
type watchedStore struct {
	ingestStore
	lock  sync.Mutex
	reads []time.Time
	err   error
}

func (s *watchedStore) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.reads = append(s.reads, time.Now())
	if err := s.err; err != nil {
		s.err = nil
		return nil, err
	}
	return s.fakeSink.Coverage(ctx, lane, streams)
}

func (s *watchedStore) disconnect() {
	s.lock.Lock()
	defer s.lock.Unlock()
	s.err = errors.New("connection reset")
}

func (s *watchedStore) secondsOfReads(since time.Time) (seconds []int) {
	s.lock.Lock()
	defer s.lock.Unlock()
	for _, at := range s.reads {
		if at.After(since) {
			seconds = append(seconds, int(at.Sub(since).Seconds()))
		}
	}
	return seconds
}

func TestIdleChecksGrowRare(t *testing.T) {
	store := &watchedStore{}
	following(t, func(cfg *Config, _ *fakeTopic, sink *fakeSink) { store.fakeSink, cfg.Sink = sink, store }, func(p *Pipeline, topic *fakeTopic, _ *fakeSink) {
		began := time.Now()
		elapse(9000 * time.Second)
		topic.change(func() { topic.ends[part(0)]++ })
		store.disconnect()
		elapse(20 * time.Second)
		want := []int{9, 14, 24, 44, 84, 164, 324, 644, 1284, 2564, 5124, 8724, 9009, 9014}
		if got, s := store.secondsOfReads(began), p.Status(); !slices.Equal(got, want) || s.SinkRestarts > 0 {
			t.Errorf("read after %v s, want %v; %d sessions failed", got, want, s.SinkRestarts)
		}
	})
}

// A secondary that upserts gets only what lies below its floor.
func TestLiveFloorReturnsAfterFailover(t *testing.T) {
	for name, fail := range map[string]func(*watchedStore){
		"raw lost rows too":            func(s *watchedStore) { s.store.rewind(part(0), 10) },
		"the store's connection broke": (*watchedStore).disconnect,
		"the session broke":            func(s *watchedStore) { s.writer.ses.Fail(errors.New("connection reset")) },
	} {
		t.Run(name, func(t *testing.T) {
			store := &watchedStore{}
			following(t, func(cfg *Config, _ *fakeTopic, sink *fakeSink) {
				store.fakeSink = sink
				cfg.Role, cfg.Sink, cfg.Secondaries = RoleIngest, store, []Secondary{{Name: "copy", Caps: sdk.Capabilities{Upserts: true}}}
			}, func(_ *Pipeline, _ *fakeTopic, sink *fakeSink) {
				elapse(time.Second)
				sink.store.mu.Lock()
				sink.store.ledger.Account(ledger.Key{Lane: "copy", Stream: part(0)}).Floor = 5
				sink.store.mu.Unlock()
				fail(store)
				elapse(time.Minute)
				if floor := liveFloor(sink); floor != 30 {
					t.Errorf("the live floor is %d, want 30", floor)
				}
			})
		})
	}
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
