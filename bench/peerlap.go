package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

// lap is an undisturbed run.
type lap struct {
	arrivals
	Rate        float64 `json:"rows_per_s"`
	CPU         float64 `json:"cpu_s_per_m,omitempty"`
	DatabaseCPU float64 `json:"database_cpu_s_per_m"`
	Memory      float64 `json:"peak_rss_mb,omitempty"`
}

func (t *trial) timeLap(ctx context.Context) (lap, error) {
	watch := t.watch()
	err := t.finish(ctx)
	watch.finish()
	if err != nil {
		return lap{}, err
	}
	from, to, err := t.steadyPart(ctx)
	if err != nil {
		return lap{}, err
	}
	l := lapOf(watch, from, to)
	l.arrivals, err = t.count(ctx, t.who.peer.Identity)
	return l, err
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

// typical has the median of each figure.
func typical(laps []lap) lap {
	var rate, cpu, server, memory []float64
	for _, l := range laps {
		rate, cpu = append(rate, l.Rate), append(cpu, l.CPU)
		server, memory = append(server, l.DatabaseCPU), append(memory, l.Memory)
	}
	return lap{Rate: median(rate), CPU: median(cpu), DatabaseCPU: median(server), Memory: median(memory)}
}

// leadOf is the ratio of the two rates in each round.
func leadOf(one, other []lap) (ratios []float64) {
	for i := range min(len(one), len(other)) {
		ratios = append(ratios, one[i].Rate/other[i].Rate)
	}
	return ratios
}
