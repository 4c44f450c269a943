package pipeline

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twg-io/twg/host/recovery"
	"github.com/twg-io/twg/sdk"
)

func TestAnIdleSecondaryIsRefilledAfterAFailover(t *testing.T) {
	for name, roles := range map[string][]Role{"one host": {RoleBoth}, "two": {RoleIngest, RoleRecovery}} {
		t.Run(name, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, table *fakeTable) {
				topic, raw, watched := newTopic(1, 30), newFakeRaw(), &watchedStore{fakeSink: &table.fakeSink}
				for _, role := range roles {
					c := behindRaw(topic, raw, table, table.tables(t, everyTenth, 100), role)
					c.Secondaries[0].Sink, c.Secondaries[0].Recovery = watched, watched
					launch(t, c)
				}
				elapse(30 * time.Second)
				table.want(t, part(0), 0, 30)
				table.truncate()
				watched.disconnect()
				elapse(30 * time.Second)
				table.want(t, part(0), 0, 30)
			})
		})
	}
}

func TestRecheckPace(t *testing.T) {
	once := func(int64) int64 { return 1 }
	for name, c := range map[string]struct {
		delivered func(second int64) int64
		took      time.Duration
		want      []int64
	}{
		"unused":       {delivered: func(int64) int64 { return 0 }},
		"busy":         {delivered: func(s int64) int64 { return s }},
		"idle":         {once, 0, []int64{5, 10, 20, 40, 80, 160, 320, 640}},
		"many streams": {once, time.Second, []int64{5, 10, 110, 220, 440, 880}},
		"a trickle":    {func(s int64) int64 { return 1 + s/60 }, time.Minute, []int64{5, 10, 610, 1210, 1810}},
	} {
		var pace recheckPace
		var got []int64
		for s := int64(0); s < 2000; s += 5 {
			if pace.tick(c.delivered(s)) {
				got = append(got, s)
				pace.checked(c.took)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: checked after %v s, want %v", name, got, c.want)
		}
	}
}

// silentStore stops answering once it is told to.
type silentStore struct {
	*fakeSink
	silent  atomic.Bool
	waiting atomic.Int32
}

func (s *silentStore) Coverage(ctx context.Context, lane string, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	if !s.silent.Load() {
		return s.fakeSink.Coverage(ctx, lane, streams)
	}
	s.waiting.Add(1)
	defer s.waiting.Add(-1)
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestChecksOfASecondaryTakeTurns(t *testing.T) {
	inBothModes(t, func(t *testing.T, table *fakeTable) {
		store := &silentStore{fakeSink: &table.fakeSink}
		c := behindRaw(newTopic(1, 30), newFakeRaw(), table, table.tables(t, everyTenth, 100), RoleBoth)
		c.Secondaries[0].Sink, c.Secondaries[0].Recovery = store, store
		launch(t, c)
		elapse(30 * time.Second)
		store.silent.Store(true)
		elapse(recovery.CheckEvery)
		if n := store.waiting.Load(); n != 1 {
			t.Errorf("%d checks are under way, want 1", n)
		}
	})
}
