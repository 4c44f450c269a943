package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// lap is an undisturbed run.
type lap struct {
	arrivals
	Rate        float64 `json:"rows_per_s"`
	CPU         float64 `json:"cpu_s_per_m"`
	DatabaseCPU float64 `json:"database_cpu_s_per_m"`
	Memory      float64 `json:"peak_rss_mb"`
}

// measureRates lets another program begin each round. Round 0 is not counted: it
// warms up the servers and the JVM.
func (a *arena) measureRates(ctx context.Context, f *field) error {
	all := slices.DeleteFunc(slices.Clone(f.Competitors), func(c *competitor) bool { return c.peer.FaultsOnly })
	for round := range f.Options.Runs + 1 {
		for i := range all {
			c := all[(i+round)%len(all)]
			if round == 0 && !c.peer.Warms {
				continue
			}
			l, err := a.runLap(ctx, c)
			if err != nil {
				return a.blame(c, err)
			}
			fmt.Fprintf(os.Stderr, "bench: %s %d/%d: %.0f rows/s, %.1f CPU s/M\n", c.Name, round, f.Options.Runs, l.Rate, l.CPU)
			if round > 0 {
				c.Rounds = append(c.Rounds, l)
			}
		}
	}
	return nil
}

func (a *arena) runLap(ctx context.Context, c *competitor) (lap, error) {
	t, err := a.begin(ctx, c)
	if err != nil {
		return lap{}, err
	}
	watch := t.watch()
	err = t.finish(ctx)
	watch.finish()
	if err != nil {
		return lap{}, err
	}
	from, to, err := a.steadyPart(ctx)
	if err != nil {
		return lap{}, err
	}
	l := lapOf(watch, from, to)
	l.arrivals, err = a.count(ctx, c.peer.Identity)
	return l, errors.Join(err, c.check(l.arrivals))
}

// check holds twg to its promise. What the peers do is only reported.
func (c *competitor) check(a arrivals) error {
	if (c.Name == twg.name || c.Name == twgAgain) && (a.Lost != 0 || a.Duplicates != 0) {
		return fmt.Errorf("wrong result: %d duplicates, %d records lost", a.Duplicates, a.Lost)
	}
	return nil
}

func lapOf(watch *sampler, from, to milestone) lap {
	rows := float64(to.Rows - from.Rows)
	cpu := func(role string) float64 { return watch.cpuSeconds(role, from.At, to.At) * 1e6 / rows }
	return lap{
		Rate: rows / to.At.Sub(from.At).Seconds(), Memory: mb(slices.Max(watch.total.values)),
		CPU: cpu(roleHost) + cpu(roleSource) + cpu(roleSink), DatabaseCPU: cpu(roleDatabase),
	}
}

// milestone is a commit, and how many rows the table had after it.
type milestone struct {
	At   time.Time
	Rows int64
}

// steadyPart finds the commits at a tenth and at nine tenths of the rows. That leaves
// out starting, joining the group and the timer that flushes a last partial batch.
func (a *arena) steadyPart(ctx context.Context) (from, to milestone, err error) {
	rows, _ := a.database.conn.Query(ctx, `select at, (sum(n) over (order by at))::bigint
		from (select pg_xact_commit_timestamp(xmin) at, count(*) n from `+tableName+` group by xmin) commits order by at`)
	commits, err := pgx.CollectRows(rows, pgx.RowToStructByPos[milestone])
	if err != nil {
		return from, to, fmt.Errorf("read commit times: %w", err)
	}
	first := slices.IndexFunc(commits, func(m milestone) bool { return m.Rows >= a.records/10 })
	last := slices.IndexFunc(commits, func(m milestone) bool { return m.Rows >= a.records*9/10 })
	if last <= first {
		return from, to, errors.New("too few rows or commits to tell a rate; raise ROWS")
	}
	return commits[first], commits[last], nil
}
