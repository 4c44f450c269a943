package pipeline

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/host/typed/typedtest"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// wantTotals are those of so many hundred records under everyTenth.
func wantTotals(t *testing.T, tables *typed.Tables, hundreds int64) {
	t.Helper()
	if got, want := typedtest.Totals(tables), map[string]int64{"clean": 89 * hundreds, "dq": 10 * hundreds, "sink": hundreds}; !maps.Equal(got, want) {
		t.Errorf("counted %v, want %v", got, want)
	}
}

func TestTypedTableThatRefusesRowsCostsOneResend(t *testing.T) {
	inBothModes(t, func(t *testing.T, table *fakeTable) {
		tables := table.tables(t, everyTenth, 100)
		c := gatedBy(newTopic(1, 3000), table, tables)
		c.MemoryBudget = 256 << 10
		p := New(c)
		if err := p.Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		table.want(t, part(0), 0, 3000)
		wantTotals(t, tables, 30)
		if table.batch > 1100 || !p.health.writes.lastFailure.IsZero() {
			t.Errorf("%d writes for 1,000 batches; one counted as failed at %v", table.batch, p.health.writes.lastFailure)
		}
	})
}

func TestTypedGateThroughRefusalsAndDeaths(t *testing.T) {
	inBothModes(t, func(t *testing.T, table *fakeTable) {
		table.trouble = 0.02
		topic, tables := newTopic(2, 600), table.tables(t, everyTenth, 100)
		topic.keep(part(1), 200, 600)
		if err := New(gatedBy(topic, table, tables)).Run(t.Context()); err != nil {
			t.Fatal(err)
		}
		table.want(t, part(0), 0, 600)
		table.want(t, part(1), 200, 600)
		wantTotals(t, tables, 10)
	})
}

func TestTypedGateHalts(t *testing.T) {
	for _, x := range []struct {
		keeps     bool
		committed int64
		says      []string
	}{
		{false, 3, []string{`position 5 of t/0`, `contract "things" refuses it (dq, amount): it is negative`, "twg skip"}},
		{true, 999, []string{"max_refused_percent = 5", "--accept-refused"}},
	} {
		synctest.Test(t, func(t *testing.T) {
			topic, table := newTopic(1, 3000), newFakeTable(true)
			table.caps.KeepsRefused = x.keeps
			err := New(gatedBy(topic, table, table.tables(t, everyTenth, 5))).Run(t.Context())
			for _, want := range x.says {
				if !strings.Contains(fmt.Sprint(err), want) {
					t.Errorf("%v lacks %q", err, want)
				}
			}
			if table.want(t, part(0), 0, x.committed); topic.committedAt(part(0)) != x.committed {
				t.Errorf("committed %d, want %d", topic.committedAt(part(0)), x.committed)
			}
		})
	}
}

// The table refuses one row of a hundred, and the last one tips the share.
func TestWhatTheTableRefusesLastFailsTheRun(t *testing.T) {
	for limit, fails := range map[float64]bool{.95: true, 1: false} {
		synctest.Test(t, func(t *testing.T) {
			topic, table := newTopic(1, 1008), newFakeTable(false)
			topic.keep(part(0), 8, 1008)
			table.caps.WholeFrames = true
			err := New(gatedBy(topic, table, table.tables(t, typedtest.Contracts{}, limit))).Run(t.Context())
			if said := errors.Is(err, ErrTooManyRefused) && strings.Contains(fmt.Sprint(err), "10 of the last 1000 records") && strings.Contains(fmt.Sprint(err), "twg refused list"); said != fails || !fails && err != nil {
				t.Errorf("with a limit of %g %%: %v", limit, err)
			}
			table.want(t, part(0), 8, 1008)
		})
	}
}

// The waiting stream has far more than the budget holds.
func TestTypedStreamWaitsForItsSchemaAlone(t *testing.T) {
	for _, place := range []string{"gate", "secondary"} {
		t.Run(place, func(t *testing.T) {
			inBothModes(t, func(t *testing.T, table *fakeTable) {
				contracts, back := everyTenth, time.Now().Add(time.Minute)
				contracts.Unknown = func(s sdk.Stream) bool { return s == part(0) && time.Now().Before(back) }
				topic, tables := newTopic(2, 600), table.tables(t, contracts, 100)
				c := behindRaw(topic, newFakeRaw(), table, tables, RoleBoth)
				if place == "gate" {
					c = gatedBy(topic, table, tables)
					c.MemoryBudget, c.UntilCaughtUp = 64<<10, false
				}
				p, _ := launch(t, c)
				time.Sleep(50 * time.Second)
				table.want(t, part(0))
				table.want(t, part(1), 0, 600)
				if waits := fmt.Sprint(p.Status().Waits); !strings.Contains(waits, "t/0 (incarnation i) is waiting for a schema: the registry is away") {
					t.Error(waits)
				}
				time.Sleep(time.Minute)
				table.want(t, part(0), 0, 600)
				wantTotals(t, tables, 12)
			})
		})
	}
}

// So many streams are in trouble that some lease has always just ended.
func TestTypedUpsertsGoOnBesideManyStreamsInTrouble(t *testing.T) {
	for trouble, delay := range map[string]time.Duration{"no schema": 2 * time.Second, "turned down": 10 * time.Second} {
		t.Run(trouble, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				topic, table := newTopic(16, 3), newFakeTable(true)
				table.script = func(w *fakeWriter, b *sdk.Batch) bool {
					if b.Spans[0].Stream == part(0) {
						return table.write(w, b)
					}
					w.ses.Report(sdk.AllOutcome(w.ses.ID, b, sdk.Retryable, "locked"))
					return true
				}
				contracts := typedtest.Contracts{Unknown: func(s sdk.Stream) bool { return trouble == "no schema" && s != part(0) }}
				c := behindRaw(topic, newFakeRaw(), table, table.tables(t, contracts, 100), RoleBoth)
				c.Secondaries[0].Attempts = DefaultLaneAttempts
				launch(t, c)
				time.Sleep(time.Minute)
				for end := int64(4); end < 8; end++ {
					topic.keep(part(0), 0, end)
					time.Sleep(delay)
					table.want(t, part(0), 0, end)
				}
			})
		})
	}
}

func TestTypedUpsertsFollowRawWithinTwoSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, table := newTopic(1, 0), newFakeTable(true)
		launch(t, behindRaw(topic, newFakeRaw(), table, table.tables(t, everyTenth, 100), RoleBoth))
		for end := int64(50); end < 500; end += 50 {
			topic.keep(part(0), 0, end)
			time.Sleep(2 * time.Second)
			table.want(t, part(0), 0, end)
		}
	})
}

// Three hosts come and go while the table fails, is written late, and is emptied.
func TestTypedUpsertsStayInOrderAmongHosts(t *testing.T) {
	for seed := range uint64(8) {
		synctest.Test(t, func(t *testing.T) {
			topic, raw, table, dice := newTopic(2, 0), newFakeRaw(), newFakeTable(true), rand.New(rand.NewPCG(seed, 0))
			raw.rowless, table.trouble, table.dice = coverage.Interval{From: 130, Next: 190}, 0.04, rand.New(rand.NewPCG(seed, 1))
			topic.keep(part(1), 20, 20)
			roles, stops := []Role{RoleBoth, RoleRecovery, RoleRecovery}, make([]func(), 3)
			start := func(i int) {
				_, stops[i] = launch(t, behindRaw(topic, raw, table, table.tables(t, everyTenth, 100), roles[i]))
			}
			for i := range roles {
				start(i)
			}
			for end := int64(25); end <= 500; end += 25 {
				topic.keep(part(0), 0, end)
				topic.keep(part(1), 20, end)
				time.Sleep(time.Duration(dice.IntN(5000)) * time.Millisecond)
				if i := dice.IntN(6); i < len(roles) {
					stops[i]()
					start(i)
				} else if i == len(roles) {
					table.truncate()
				}
			}
			time.Sleep(time.Second)
			table.locked(func() { table.trouble = 0 })
			topic.keep(part(0), 550, 600)
			topic.keep(part(1), 20, 600)
			time.Sleep(90 * time.Second)
			table.want(t, part(0), 0, 130, 190, 500, 550, 600)
			table.want(t, part(1), 20, 130, 190, 600)
			wantLane(t, raw, "[{0 500} {550 600}]")
		})
	}
}

func wantLane(t *testing.T, raw *fakeRaw, want string) {
	t.Helper()
	if got, err := raw.Coverage(t.Context(), "db", []sdk.Stream{part(0)}); err != nil || fmt.Sprint(got[0].Set.Held()) != want {
		t.Errorf("the lane holds %v (%v), want %s", got[0].Set.Held(), err, want)
	}
}

func TestTypedUpsertsPassWhatIsGoneAndStopAtWhatIsUnreadable(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		topic, raw, table := newTopic(1, 200), newFakeRaw(), newFakeTable(true)
		run := func(role Role) Status {
			p, stop := launch(t, behindRaw(topic, raw, table, table.tables(t, everyTenth, 100), role))
			time.Sleep(5 * time.Second)
			stop()
			return p.Status()
		}
		run(RoleIngest)
		if _, err := raw.Prune(t.Context(), []sdk.Prune{{Stream: part(0), Below: 30}}, false); err != nil {
			t.Fatal(err)
		}
		if err := raw.Record(t.Context(), "db", []sdk.CoverageRecord{{Stream: part(0), SetAside: []coverage.Interval{{From: 50, Next: 51}}}}); err != nil {
			t.Fatal(err)
		}
		raw.unreadable = coverage.Interval{From: 90, Next: 95}
		if s := run(RoleRecovery); s.Alarms != 1 || s.Backlog().Unrecoverable != 30 || !strings.Contains(fmt.Sprint(s.Secondaries[0].Backlog.Err), "[90,95)") {
			t.Errorf("%d alarms, %+v", s.Alarms, s.Backlog())
		}
		table.want(t, part(0), 30, 50, 51, 90)
		raw.unreadable = coverage.Interval{}
		run(RoleRecovery)
		table.want(t, part(0), 30, 50, 51, 200)
		wantLane(t, raw, "[{30 50} {51 200}]")
	})
}
