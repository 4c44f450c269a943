package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"github.com/twg-io/twg/bench/peers"
)

// stallAfter is how long a program may make no progress.
const stallAfter = time.Minute

var errStalled = fmt.Errorf("no progress for %s", stallAfter)

// trial is one program copying the topic once, with a new group and table.
type trial struct {
	*arena
	who *competitor
	job peers.Job
	pid int
}

func (a *arena) begin(ctx context.Context, c *competitor) (*trial, error) {
	a.runs++
	t := &trial{arena: a, who: c, job: peers.Job{
		Broker: a.cluster.Addrs()[0], Topic: peerTopic, Group: fmt.Sprintf("%s-%d", c.Name, a.runs),
		Database: a.database.server.Addr(), DSN: a.database.dsn(), Table: tableName, Dir: filepath.Join(a.dir, c.Name),
	}}
	if err := errors.Join(os.MkdirAll(t.job.Dir, 0o755), t.createTable(ctx)); err != nil {
		return nil, err
	}
	return t, t.start(ctx)
}

func (t *trial) createTable(ctx context.Context) error {
	if err := (rawTable{t.database}).prepare(ctx, task{}); err != nil || t.who.peer.Columns == "" {
		return err
	}
	sql := fmt.Sprintf("create table %s (%s);\n", tableName, t.who.peer.Columns)
	_, err := t.database.conn.Exec(ctx, sql)
	return errors.Join(err, os.WriteFile(filepath.Join(t.job.Dir, "table.sql"), []byte(sql), 0o644))
}

func (t *trial) start(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, 3*stallAfter)
	defer cancel()
	t.pid, err = t.who.runner.Start(ctx, t.job)
	return err
}

// crash kills the program and its plugins, and starts it again.
func (t *trial) crash(ctx context.Context) error {
	plugins := census{}.next().children(t.pid)
	t.who.runner.Kill()
	for pid := range plugins {
		_ = syscall.Kill(pid, syscall.SIGKILL)
	}
	if err := t.evict(ctx, t.job.Group); err != nil {
		return err
	}
	return t.start(ctx)
}

// finish stops the program once it has committed the end of the topic.
func (t *trial) finish(ctx context.Context) error {
	if err := reach(t.records, 250*time.Millisecond, func() (int64, error) { return t.committed(ctx, t.job.Group) }); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, stallAfter)
	defer cancel()
	return t.who.runner.Stop(ctx)
}

// underway waits until the table holds about a quarter of the records.
func (t *trial) underway(ctx context.Context) error {
	return reach(t.records*valueBytes/3, 10*time.Millisecond, func() (size int64, err error) {
		err = t.database.conn.QueryRow(ctx, "select coalesce(pg_relation_size(to_regclass($1)), 0)", tableName).Scan(&size)
		return size, err
	})
}

func (t *trial) watch() *sampler {
	return startSampler(t.pid, roleHost, t.cluster.Node(0).PID(), t.database.server.PID())
}

// reach waits for a growing number to get to goal.
func reach(goal int64, every time.Duration, look func() (int64, error)) error {
	for last, since := int64(0), time.Now(); time.Since(since) < stallAfter; time.Sleep(every) {
		n, err := look()
		if err != nil || n >= goal {
			return err
		}
		if n > last {
			last, since = n, time.Now()
		}
	}
	return errStalled
}

// arrivals is what a table holds, compared with the topic.
type arrivals struct {
	Rows       int64 `json:"rows"`
	Duplicates int64 `json:"duplicates"`
	Lost       int64 `json:"lost"`
}

func (a arrivals) exact() error {
	if a.Lost != 0 || a.Duplicates != 0 {
		return fmt.Errorf("wrong result: %d duplicates, %d records lost", a.Duplicates, a.Lost)
	}
	return nil
}

// count takes a record for lost if its value is missing or cut short.
func (a *arena) count(ctx context.Context, identity string) (arrivals, error) {
	var rows, records int64
	err := a.database.conn.QueryRow(ctx, fmt.Sprintf(`select coalesce(sum(n), 0)::bigint, count(*)
		from (select count(*) n from %s where octet_length(value) > %d group by %s) records`,
		tableName, valueBytes-14, identity)).Scan(&rows, &records)
	return arrivals{Rows: rows, Duplicates: rows - records, Lost: a.records - records}, err
}

func (a *arena) blame(c *competitor, err error) error {
	return fmt.Errorf("%s: %w; its log is in %s", c.Name, err, filepath.Join(a.dir, c.Name))
}
