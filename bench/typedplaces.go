package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/parquet-go/parquet-go"
)

// typedSink makes a raw sink's block that of a typed one.
func typedSink(raw, mode string) string {
	return "  contract = \"orders\"\n" + strings.Replace(raw, "config {\n", fmt.Sprintf("config {\n      mode = %q\n", mode), 1)
}

type typedTable struct {
	rawTable
	mode string
}

func (typedTable) contracts() string { return orderContract() }

func (p typedTable) sink(t task) string { return typedSink(p.rawTable.sink(t), p.mode) }

func (p typedTable) yardstickArgs(t task) []string {
	return append(p.rawTable.yardstickArgs(t), "-upsert")
}

// read checks the number of rows, and that none is there twice.
func (p typedTable) read(ctx context.Context, t task) (o output, err error) {
	conn, seen, want := p.database.conn, newSeen(t.topics, t.options.Records), t.options.Records
	if p.mode == "upsert" {
		want = orderKeys(want)
	}
	if err := conn.QueryRow(ctx, "select sum(hashtextextended(t::text, 0))::text from "+tableName+" t").Scan(&o.content); err != nil {
		return o, err
	}
	var x outputRow
	rows, _ := conn.Query(ctx, "select _twg_record_id, _twg_topic, _twg_partition, _twg_position from "+tableName)
	tag, err := pgx.ForEachRow(rows, []any{&x.ID, &x.Topic, &x.Partition, &x.Position}, func() error { return o.add(&x, seen) })
	return o, errors.Join(err, checkCount("table holds", tag.RowsAffected(), t.topics, want), p.checkCoverage(ctx, t.records()))
}

type typedFiles struct{ parquetFiles }

type typedRow struct {
	ID        [16]byte `parquet:"_twg_record_id"`
	Topic     string   `parquet:"_twg_topic"`
	Partition int32    `parquet:"_twg_partition"`
	Position  int64    `parquet:"_twg_position"`
}

func (typedFiles) contracts() string { return orderContract() }

func (p typedFiles) sink(t task) string { return typedSink(p.parquetFiles.sink(t), "append") }

func (p typedFiles) read(_ context.Context, t task) (o output, err error) {
	paths, err := filepath.Glob(filepath.Join(p.dir(t), "*.parquet"))
	seen, count := newSeen(t.topics, t.options.Records), 0
	for _, path := range paths {
		rows, err := parquet.ReadFile[typedRow](path)
		for i := 0; err == nil && i < len(rows); i++ {
			err = o.add((*outputRow)(&rows[i]), seen)
		}
		if err != nil {
			return o, fmt.Errorf("read %s: %w", path, err)
		}
		count += len(rows)
	}
	return o, errors.Join(err, checkCount("files hold", int64(count), t.topics, t.options.Records))
}
