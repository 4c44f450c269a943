//go:build services

package operator

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/twg-io/twg/test/faults/readback"
)

type source struct {
	block  string
	add    func(values ...string)
	client *kgo.Client
	broker *kfake.Cluster
}

// topic has two partitions; add writes to the first.
func topic(w *world) source {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(2, "orders"))
	w.must(err)
	w.t.Cleanup(c.Close)
	client, err := kgo.NewClient(kgo.SeedBrokers(c.ListenAddrs()...), kgo.DefaultProduceTopic("orders"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchMaxBytes(8<<20))
	w.must(err)
	w.t.Cleanup(client.Close)
	return source{client: client, broker: c,
		block: fmt.Sprintf("source \"kafka-source\" {\nconfig {\nbrokers = [%q]\ntopics = [\"orders\"]\ngroup = \"g\"\nheartbeat_interval = \"300ms\"\n}\n}", c.ListenAddrs()[0]),
		add: func(values ...string) {
			var records []*kgo.Record
			for _, v := range values {
				records = append(records, kgo.StringRecord(v))
			}
			w.must(client.ProduceSync(w.t.Context(), records...).FirstErr())
		}}
}

// expire deletes the first partition's records below an offset.
func (w *world) expire(below int64) {
	var offsets kadm.Offsets
	offsets.AddOffset("orders", 0, below, -1)
	_, err := kadm.NewClient(w.source.client).DeleteRecords(w.t.Context(), offsets)
	w.must(err)
}

// logFile has a name that a shell would take apart.
func logFile(w *world) source {
	return source{
		block: fmt.Sprintf("source \"file-source\" {\nconfig {\ncluster = \"c\"\npath = %q\npattern = \"*.log\"\n}\n}", w.dir),
		add:   func(values ...string) { w.append("it's $a.log", strings.Join(values, "\n")+"\n") },
	}
}

type sink struct {
	plugin, config string
	values         func() []string
	conn           *pgx.Conn
}

// holds lists the beginnings of the values.
func (s sink) holds() string {
	values := s.values()
	for i, v := range values {
		values[i] = v[:min(len(v), 5)]
	}
	slices.Sort(values)
	return strings.Join(values, " ")
}

var schemas atomic.Int32

// table is "raw" in a schema of its own, which also has the store.
func table(w *world) sink {
	ctx, schema := w.t.Context(), fmt.Sprint("s", schemas.Add(1))
	conn, err := pgx.Connect(ctx, server.DSN(""))
	w.must(err)
	w.t.Cleanup(func() { conn.Close(context.Background()) })
	_, err = conn.Exec(ctx, fmt.Sprintf("create schema %s; set search_path = %[1]s", schema))
	w.must(err)
	return sink{plugin: "postgres", conn: conn, config: fmt.Sprintf("dsn = %q\ntable = \"%s.raw\"\nstore_schema = %[2]q", server.DSN(""), schema),
		values: func() []string {
			rows, _ := conn.Query(ctx, "select convert_from(value, 'utf8') from raw")
			values, err := pgx.CollectRows(rows, pgx.RowTo[string])
			w.must(err)
			return values
		}}
}

// sql runs in the gating sink's schema.
func (w *world) sql(statement string) {
	w.t.Helper()
	_, err := w.sinks[0].conn.Exec(w.t.Context(), statement)
	w.must(err)
}

func lake(w *world) sink {
	dir := filepath.Join(w.dir, "lake")
	return sink{plugin: "parquet", config: fmt.Sprintf("dir = %q", dir), values: func() (values []string) {
		paths, _ := filepath.Glob(filepath.Join(dir, "*.parquet"))
		for _, path := range paths {
			f, err := readback.Parquet(path)
			w.must(err)
			for _, r := range f.Rows {
				values = append(values, string(r.Value))
			}
		}
		return values
	}}
}

// jsonLines has no offset store.
func jsonLines(w *world) sink {
	path := filepath.Join(w.dir, "out.jsonl")
	return sink{plugin: "jsonl", config: fmt.Sprintf("path = %q", path), values: func() (values []string) {
		text, err := os.ReadFile(path)
		w.must(err)
		for line := range strings.Lines(string(text)) {
			var row struct{ Value []byte }
			w.must(json.Unmarshal([]byte(line), &row))
			values = append(values, string(row.Value))
		}
		return values
	}}
}
