package pipeline

import (
	"math/rand/v2"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// inGroups is behindRaw with windows that leave room for company.
func inGroups(t *testing.T, topic *fakeTopic, raw *fakeRaw, table *fakeTable, role Role) Config {
	c := behindRaw(topic, raw, table, table.tables(t, everyTenth, 100), role)
	c.Recovery.WindowRows = 10_000
	return c
}

func keepAll(topic *fakeTopic, streams int, from, next int64) {
	for i := range streams {
		topic.keep(part(i), from, next)
	}
}

// Three hosts come and go while the table fails, is written late, and is emptied.
func TestTypedUpsertsStayInOrderInGroups(t *testing.T) {
	const streams = 8
	for seed := range uint64(6) {
		synctest.Test(t, func(t *testing.T) {
			topic, raw, table, dice := newTopic(streams, 0), newFakeRaw(), newFakeTable(true), rand.New(rand.NewPCG(seed, 0))
			raw.rowless, table.trouble, table.dice = coverage.Interval{From: 33, Next: 57}, 0.01, rand.New(rand.NewPCG(seed, 1))
			keepAll(topic, streams, 3, 3)
			roles, stops := []Role{RoleBoth, RoleRecovery, RoleRecovery}, make([]func(), 3)
			start := func(i int) { _, stops[i] = launch(t, inGroups(t, topic, raw, table, roles[i])) }
			for i := range roles {
				start(i)
			}
			for end := int64(10); end <= 150; end += 10 {
				keepAll(topic, streams, 3, end)
				time.Sleep(time.Duration(dice.IntN(5000)) * time.Millisecond)
				if i := dice.IntN(8); i < len(roles) {
					stops[i]()
					start(i)
				} else if i == len(roles) {
					table.truncate()
				}
			}
			table.locked(func() { table.trouble = 0 })
			keepAll(topic, streams, 3, 160)
			time.Sleep(2 * time.Minute)
			for i := range streams {
				table.want(t, part(i), 3, 33, 57, 160)
			}
			if raw.grouped.Load() < streams {
				t.Errorf("only %d windows went in groups", raw.grouped.Load())
			}
		})
	}
}

func TestTypedUpsertsInGroupsPassWhatIsGoneAndStopAtWhatIsUnreadable(t *testing.T) {
	const streams = 5
	for _, unreadable := range []coverage.Interval{{From: 40, Next: 45}, {From: 40, Next: 100}} {
		synctest.Test(t, func(t *testing.T) {
			topic, raw, table := newTopic(streams, 5), newFakeRaw(), newFakeTable(true)
			raw.unreadable = unreadable
			_, stop := launch(t, inGroups(t, topic, raw, table, RoleBoth))
			time.Sleep(5 * time.Second)
			keepAll(topic, streams, 20, 100)
			time.Sleep(5 * time.Second)
			stop()
			for i := range streams {
				table.want(t, part(i), 0, 5, 20, 40)
			}
			raw.unreadable = coverage.Interval{}
			if err := raw.Record(t.Context(), "db", []sdk.CoverageRecord{{Stream: part(3), SetAside: []coverage.Interval{{From: 50, Next: 51}}}}); err != nil {
				t.Fatal(err)
			}
			launch(t, inGroups(t, topic, raw, table, RoleRecovery))
			time.Sleep(5 * time.Second)
			table.want(t, part(2), 0, 5, 20, 100)
			table.want(t, part(3), 0, 5, 20, 50, 51, 100)
		})
	}
}

// The sink is led over what was pruned, and the lane does not hold it.
func TestTypedUpsertsInGroupsDoNotClaimWhatTheySkip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, raw, table := newTopic(5, 50), newFakeRaw(), newFakeTable(true)
		_, stop := launch(t, inGroups(t, topic, raw, table, RoleIngest))
		time.Sleep(5 * time.Second)
		stop()
		for i := range 5 {
			if _, err := raw.Prune(t.Context(), []sdk.Prune{{Stream: part(i), Below: 30}}, false); err != nil {
				t.Fatal(err)
			}
		}
		p, _ := launch(t, inGroups(t, topic, raw, table, RoleRecovery))
		time.Sleep(5 * time.Second)
		if b := p.Status().Backlog(); b.Unrecoverable != 5*30 || b.Rebuilt != 5*20 || raw.grouped.Load() != 4 {
			t.Errorf("%+v after %d windows in groups", b, raw.grouped.Load())
		}
	})
}
