//go:build services

package manystreams

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/twg-io/twg/test/faults/readback"
	"github.com/twg-io/twg/test/rig"
	"github.com/twg-io/twg/test/services/postgres"
)

// bin holds the product's programs.
var bin string

func TestMain(m *testing.M) {
	os.Exit(rig.Main(m, &bin, "cmd/twg", "plugins/file-source", "plugins/parquet", "plugins/postgres"))
}

// Every file has the same key in all its lines, and n counts them.
const files, lines = 2000, 3

const pipelineText = `contract "counts" {
  format      = "json"
  primary_key = ["id"]
  column "id" { type = "int64" }
  column "n" { type = "int64" }
}
pipeline "p" {
  source "file-source" {
    config {
      cluster = "here"
      path    = %q
      %s
    }
  }
  %s
}
`

const secondariesText = `contract = "counts"
  recovery {
    window_rows = %d
    lease_ttl   = "2s"
    interval    = "200ms"
  }
  `

const sinkText = `sink %q %q {
    role    = %q
    durable = true
    config {
      %s
    }
  }
  `

// scene is a directory of files, and the places that they go to.
type scene struct {
	t               *testing.T
	logs, lake, dsn string
	reading         string // more settings of the source
	windowRows      int
	db              *pgx.Conn
}

func newScene(t *testing.T) *scene {
	server, err := postgres.Start(t.Context(), postgres.Config{})
	must(t, err)
	t.Cleanup(func() { must(t, server.Close()) })
	s := &scene{t: t, logs: t.TempDir(), lake: t.TempDir(), dsn: server.DSN("twg"), reading: "follow = false", windowRows: 90}
	s.db, err = pgx.Connect(t.Context(), s.dsn)
	must(t, err)
	s.write(0)
	return s
}

// write makes the files from first on.
func (s *scene) write(first int) {
	for id := first; id < first+files; id++ {
		var text []byte
		for n := range lines {
			text = fmt.Appendf(text, "{\"id\":%d,\"n\":%d}\n", id, n+1)
		}
		must(s.t, os.WriteFile(filepath.Join(s.logs, fmt.Sprint(id)), text, 0o644))
	}
}

// pipeline writes a file with the gating sink and, if asked, the other and a table that upserts.
func (s *scene) pipeline(gate string, secondaries bool) string {
	var sinks string
	for _, plugin := range []string{"postgres", "parquet"} {
		config := map[string]string{"postgres": fmt.Sprintf("dsn = %q\ntable = \"lines\"", s.dsn), "parquet": fmt.Sprintf("dir = %q", s.lake)}[plugin]
		if plugin == gate {
			sinks += fmt.Sprintf(sinkText, plugin, plugin, "primary-raw", config)
		} else if secondaries {
			sinks += fmt.Sprintf(sinkText, plugin, plugin, "secondary", config)
		}
	}
	if secondaries {
		sinks += fmt.Sprintf(secondariesText, s.windowRows) + fmt.Sprintf(sinkText, "postgres", "latest", "secondary", fmt.Sprintf("dsn = %q\ntable = \"latest\"\nmode = \"upsert\"", s.dsn))
	}
	file := filepath.Join(s.t.TempDir(), "p.hcl")
	must(s.t, os.WriteFile(file, fmt.Appendf(nil, pipelineText, s.logs, s.reading, sinks), 0o644))
	return file
}

// count is 0 until the table is there.
func (s *scene) count(query string) (n int) {
	_ = s.db.QueryRow(s.t.Context(), query).Scan(&n)
	return n
}

func (s *scene) lakeFiles() []string {
	paths, err := filepath.Glob(filepath.Join(s.lake, "*.parquet"))
	must(s.t, err)
	return paths
}

// lakeRows counts all rows, and the different ones.
func (s *scene) lakeRows() (all, different int) {
	seen := map[string]bool{}
	for _, path := range s.lakeFiles() {
		f, err := readback.Parquet(path)
		must(s.t, err)
		for _, r := range f.Rows {
			all, seen[string(r.Value)] = all+1, true
		}
	}
	return all, len(seen)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
