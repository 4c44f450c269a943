//go:build services

package install

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/internal/devkafka"
	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

const earthquakes = 1707

// mainJob runs the pipeline of the archive's README: a topic into PostgreSQL and
// Parquet. The second run must find nothing to do.
func mainJob(t *testing.T, tree string) {
	dsn := startDatabase(t)
	u := newUser(t, "TWG_PG_DSN="+dsn, "TWG_BROKERS="+startBroker(t, tree))
	pipeline := strings.Replace(readmePipeline(t, tree), `"./lake"`, `env("DATA")`, 1)
	for _, want := range []string{"delivered 1707 records", "delivered 0 records"} {
		var summary strings.Builder
		cmd := u.command(t, filepath.Join(tree, "bin/twg"), "run", "--until-caught-up", "-")
		cmd.Stdin, cmd.Stdout = strings.NewReader(pipeline), &summary
		rig.Start(t, cmd).Wait()
		contains(t, summary.String(), want)
	}
	if table, lake := tableRows(t, dsn), lakeRows(t, u.data); table != earthquakes || lake != earthquakes {
		t.Errorf("%d rows in the table and %d in the files, want %d", table, lake, earthquakes)
	}
	if left := run(t, u.state, "ls", "-A"); left != "" {
		t.Errorf("left in the working directory: %s", left)
	}
}

func readmePipeline(t *testing.T, tree string) string {
	m := regexp.MustCompile("(?s)```hcl\n(pipeline .*?)```").FindStringSubmatch(read(t, tree, "README.md"))
	if m == nil || !strings.Contains(m[1], `env("TWG_BROKERS"`) || !strings.Contains(m[1], `env("TWG_PG_DSN"`) {
		t.Fatal("the README's first pipeline must take its servers from TWG_BROKERS and TWG_PG_DSN")
	}
	return strings.Replace(m[1], "admin {}", `admin { listen = "127.0.0.1:0" }`, 1)
}

func startDatabase(t *testing.T) (dsn string) {
	server, err := postgres.Start(t.Context(), postgres.Config{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { server.Close() })
	return server.DSN(postgres.Database)
}

func startBroker(t *testing.T, tree string) (address string) {
	load := devkafka.Load{Topic: "orders", File: filepath.Join(tree, "examples/data/earthquakes.ndjson")}
	broker, err := devkafka.Start(t.Context(), devkafka.Options{Listen: "127.0.0.1:0", Load: []devkafka.Load{load}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { broker.Close() })
	return broker.Addr
}

func tableRows(t *testing.T, dsn string) (rows int64) {
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	if err := conn.QueryRow(t.Context(), "select count(*) from orders_raw").Scan(&rows); err != nil {
		t.Fatal(err)
	}
	return rows
}

func lakeRows(t *testing.T, dir string) (rows int64) {
	for _, name := range strings.Fields(run(t, dir, "find", ".", "-name", "*.parquet")) {
		content := strings.NewReader(read(t, dir, name))
		f, err := parquet.OpenFile(content, content.Size())
		if err != nil {
			t.Fatal(err)
		}
		rows += f.NumRows()
	}
	return rows
}
