package pipeline

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// slowInventory is a table that takes a second to say what it held when it was asked.
type slowInventory struct {
	*fakeTable
	questions atomic.Int32
}

func (s *slowInventory) Held(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	s.questions.Add(1)
	defer time.Sleep(time.Second)
	return s.Coverage(ctx, sdk.LaneOwn, streams)
}

func (s *slowInventory) behind(topic *fakeTopic, raw *fakeRaw, tables *typed.Tables) Config {
	c := behindRaw(topic, raw, s.fakeTable, tables, RoleBoth)
	c.Secondaries[0].Sink, c.Secondaries[0].Recovery, c.Secondaries[0].Buffer = s, s, 8<<20
	return c
}

func TestATrailIsNotAskedAboutEachStream(t *testing.T) {
	const streams = 200
	synctest.Test(t, func(t *testing.T) {
		trail := &slowInventory{fakeTable: newFakeTable(false)}
		tables := typed.New(typed.Config{Name: "db", Caps: trail.caps, Contracts: everyTenth, MaxRefusedPercent: 100, Indivisible: true, Logger: quiet()})
		t.Cleanup(tables.Close)
		launch(t, trail.behind(newTopic(streams, 3), newFakeRaw(), tables))
		time.Sleep(10 * time.Second)
		for i := range streams {
			trail.want(t, part(i), 0, 3)
		}
		if n := trail.questions.Load(); n > 10 {
			t.Errorf("%d questions for %d streams", n, streams)
		}
	})
}

func TestAnEmptiedSecondaryRaisesOneAlarmInARunUntilCaughtUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, raw, table := newTopic(2, 6), newFakeRaw(), &slowInventory{fakeTable: newFakeTable(false)}
		for alarms := range 2 {
			c := table.behind(topic, raw, table.tables(t, everyTenth, 100))
			c.UntilCaughtUp = true
			p, err := run(t, c)
			if got := p.Status().Alarms; err != nil || got != alarms {
				t.Errorf("%d alarms, want %d: %v", got, alarms, err)
			}
			table.want(t, part(1), 0, 6)
			table.truncate()
		}
	})
}
