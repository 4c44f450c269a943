package main

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/errgroup"
)

const (
	// ceilingRowsPerTx is twg's default.
	ceilingRowsPerTx = 10_000
	// shapeName is an empty table like twg's.
	shapeName = tableName + "_shape"
)

// ceiling is PostgreSQL alone, given ready-made COPY data and no broker to share the
// cores with. It bounds a program that writes the same rows through a connection a partition.
type ceiling struct {
	Name   string `json:"name"`
	Rounds []lap  `json:"rounds"`

	columns, table string               // what it takes of twg's rows, and the definition of its table
	transactions   [partitions][][]byte // COPY data
}

func newCeilings() []*ceiling {
	return []*ceiling{
		{Name: "twg's rows", columns: "*", table: "like " + shapeName + " including all"},
		{Name: "only id and value", columns: "_twg_record_id, value", table: "_twg_record_id uuid primary key, value bytea"},
	}
}

// keepRows reads what twg has just written.
func (a *arena) keepRows(ctx context.Context, ceilings []*ceiling) error {
	const prepare = "create table " + shapeName + " (like " + tableName + " including all); create index on " + tableName + " (partition, position)"
	if _, err := a.database.conn.Exec(ctx, prepare); err != nil {
		return fmt.Errorf("keep twg's rows: %w", err)
	}
	for _, c := range ceilings {
		for p := range partitions {
			if err := c.keep(ctx, a.database.conn.PgConn(), p); err != nil {
				return fmt.Errorf("keep %s of partition %d: %w", c.Name, p, err)
			}
		}
	}
	return nil
}

// keep relies on the bench's positions, which begin at 0 and have no holes.
func (c *ceiling) keep(ctx context.Context, conn *pgconn.PgConn, partition int) error {
	for from := 0; ; from += ceilingRowsPerTx {
		var data bytes.Buffer
		tag, err := conn.CopyTo(ctx, &data, fmt.Sprintf(`copy (select %s from %s where partition = %d and position >= %d and position < %d
			order by position) to stdout (format binary)`, c.columns, tableName, partition, from, from+ceilingRowsPerTx))
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
		c.transactions[partition] = append(c.transactions[partition], bytes.Clone(data.Bytes()))
	}
}

// runCeiling times the whole load. Its connections commit in waves, so a clock that
// started at a commit would miss most of the work for the next three.
func (a *arena) runCeiling(ctx context.Context, c *ceiling) (lap, error) {
	if err := c.createTable(ctx, a.database); err != nil {
		return lap{}, err
	}
	watch, from := startSampler(os.Getpid(), roleHost, 0, a.database.server.PID()), time.Now()
	err := c.load(ctx, a.database)
	to := time.Now()
	if watch.finish(); err != nil {
		return lap{}, err
	}
	whole := lapOf(watch, milestone{from, 0}, milestone{to, a.records})
	arrived, err := a.count(ctx, "_twg_record_id")
	return lap{arrivals: arrived, Rate: whole.Rate, DatabaseCPU: whole.DatabaseCPU}, cmp.Or(err, arrived.exact())
}

func (c *ceiling) createTable(ctx context.Context, d *database) error {
	if err := (rawTable{d}).prepare(ctx, task{}); err != nil {
		return err
	}
	_, err := d.conn.Exec(ctx, fmt.Sprintf("create table %s (%s)", tableName, c.table))
	return err
}

// load writes each partition through its own connection.
func (c *ceiling) load(ctx context.Context, d *database) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, transactions := range c.transactions {
		g.Go(func() error { return commitEach(ctx, d.dsn(), transactions) })
	}
	return g.Wait()
}

func commitEach(ctx context.Context, dsn string, transactions [][]byte) error {
	conn, err := pgconn.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	for _, data := range transactions {
		if _, err := conn.CopyFrom(ctx, bytes.NewReader(data), "copy "+tableName+" from stdin (format binary)"); err != nil {
			return err
		}
	}
	return nil
}
