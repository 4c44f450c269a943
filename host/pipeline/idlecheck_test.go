package pipeline

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/ledger"
)

// watchedStore notes when coverage is read, and fails the next read on request.
type watchedStore struct {
	*fakeSink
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
		want := []int{4, 9, 14, 24, 44, 84, 164, 324, 644, 1284, 2564, 5124, 8724, 9009, 9014}
		if got, s := store.secondsOfReads(began), p.Status(); !slices.Equal(got, want) || s.SinkRestarts > 0 {
			t.Errorf("read after %v s, want %v; %d sessions failed", got, want, s.SinkRestarts)
		}
	})
}

// A secondary that upserts gets only what lies below its floor.
func TestLiveFloorReturnsAfterFailover(t *testing.T) {
	for name, c := range map[string]struct{ rowsLost, revoked, busy bool }{
		"alone": {}, "with rows": {rowsLost: true}, "of a finished file": {revoked: true}, "beside a busy stream": {busy: true},
	} {
		t.Run(name, func(t *testing.T) {
			var source *fakeSource
			following(t, func(cfg *Config, _ *fakeTopic, sink *fakeSink) {
				source, cfg.SourceCaps.Position = cfg.Source.(*fakeSource), sdk.PositionStore
				cfg.Role, cfg.Sink, cfg.Secondaries = RoleIngest, ingestStore{fakeSink: sink}, []Secondary{{Name: "copy", Caps: sdk.Capabilities{Upserts: true}}}
				if c.busy {
					cfg.Source = busySource{source}
				}
			}, func(_ *Pipeline, _ *fakeTopic, sink *fakeSink) {
				if c.revoked {
					source.reader().revoke(part(0))
				}
				elapse(time.Minute)
				sink.store.mu.Lock()
				sink.store.ledger.Account(ledger.Key{Lane: "copy", Stream: part(0)}).Floor = 5
				sink.store.mu.Unlock()
				if c.rowsLost {
					sink.store.rewind(part(0), 10)
				}
				if c.busy {
					sink.writer.ses.Fail(errors.New("connection reset"))
				}
				elapse(time.Minute)
				if floor := liveFloor(sink); floor != 30 {
					t.Errorf("the live floor is %d, want 30", floor)
				}
			})
		})
	}
}
