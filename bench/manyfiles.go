package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
)

const (
	manyFilesRow = "growth-files"
	// The smaller run has a file for every rowsForAFile of ROWS.
	rowsForAFile = 500
	linesPerFile = 10
)

var fileSourceProgram = program{"twg-plugin-file-source", "plugins/file-source"}

// gates are the sinks that take turns at gating. The other is the secondary.
var gates = []string{postgresSink, parquetSink}

const manyFilesText = `pipeline "bench" {
  source "file-source" {
    config {
      cluster = "bench"
      path    = %q
      follow  = false
    }
  }
  sink "postgres" "table" {
    role    = %q
    durable = true
    config {
      dsn   = %q
      table = %q
    }
  }
  sink "parquet" "lake" {
    role    = %q
    durable = true
    config { dir = %q }
  }
}
`

func (h *harness) manyFilesPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	s, sizes := sample{}, []int64{1, 10}
	if swap {
		sizes = []int64{10, 1}
	}
	for _, gate := range gates {
		for _, size := range sizes {
			took, cpu, err := h.runOverFiles(ctx, c, gate, max(h.options.Records/rowsForAFile, 1)*size)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", filesRun(gate, size), err)
			}
			s["time, "+filesRun(gate, size)], s["CPU, "+filesRun(gate, size)] = took, cpu
		}
	}
	return s, nil
}

func filesRun(gate string, size int64) string {
	return gate + " gates, " + map[int64]string{1: "base", 10: "ten times the files"}[size]
}

// runOverFiles returns the seconds of a whole run, and those of the CPU that twg and the
// server took for it.
func (h *harness) runOverFiles(ctx context.Context, c benchCase, gate string, files int64) (took, cpu float64, err error) {
	t, err := h.prepare(ctx, twg, h.place(c))
	if err != nil {
		return 0, 0, err
	}
	defer os.RemoveAll(t.dir)
	pipeline, err := h.writeLogs(t, gate, files)
	if err != nil {
		return 0, 0, err
	}
	limited, cancel := context.WithTimeout(ctx, patience(files*rowsForAFile))
	defer cancel()
	began := time.Now()
	_, watch, err := h.watch(h.twg(limited, "run", "--until-caught-up", "--json", pipeline), roleHost, nil)
	if err != nil {
		return 0, 0, err
	}
	ended := time.Now()
	for _, role := range []string{roleHost, roleSource, roleSink, roleDatabase} {
		cpu += watch.cpuSeconds(role, began, ended)
	}
	return ended.Sub(began).Seconds(), max(cpu, 1.0/ticksPerSecond), h.verifyLogs(ctx, t, files*linesPerFile)
}

// writeLogs writes the files, and returns the name of the pipeline's.
func (h *harness) writeLogs(t task, gate string, files int64) (string, error) {
	logs, pipeline := filepath.Join(t.dir, "logs"), filepath.Join(t.dir, "bench.hcl")
	err := os.Mkdir(logs, 0o755)
	for i := int64(0); i < files && err == nil; i++ {
		err = os.WriteFile(filepath.Join(logs, fmt.Sprint(i, ".log")), []byte(strings.Repeat(fmt.Sprintln("a line of file", i), linesPerFile)), 0o644)
	}
	if err != nil {
		return "", err
	}
	role := map[bool]string{true: "primary-raw", false: "secondary"}
	text := fmt.Sprintf(manyFilesText, logs, role[gate == postgresSink], h.database.dsn(), tableName, role[gate == parquetSink], lakeDir(t, "lake"))
	return pipeline, os.WriteFile(pipeline, []byte(text), 0o644)
}

// verifyLogs checks that both sinks have each line once.
func (h *harness) verifyLogs(ctx context.Context, t task, lines int64) error {
	var rows, different int64
	if err := h.database.conn.QueryRow(ctx, "select count(*), count(distinct (topic, position)) from "+tableName).Scan(&rows, &different); err != nil {
		return err
	}
	if rows != lines || different != lines {
		return fmt.Errorf("wrong result: the table holds %d rows for %d of %d lines", rows, different, lines)
	}
	rows, different, err := countRows(lakeDir(t, "lake"))
	if err == nil && (rows != lines || different != lines) {
		return fmt.Errorf("wrong result: the files hold %d rows for %d of %d lines", rows, different, lines)
	}
	return err
}

func countRows(dir string) (rows, different int64, _ error) {
	paths, _ := filepath.Glob(filepath.Join(dir, "*.parquet")) // without any, the count is wrong
	seen := map[outputRow]bool{}
	for _, path := range paths {
		read, err := parquet.ReadFile[outputRow](path)
		if err != nil {
			return 0, 0, err
		}
		for _, row := range read {
			rows, seen[row] = rows+1, true
		}
	}
	return rows, int64(len(seen)), nil
}

func concludeManyFiles(s *scenario) {
	for _, gate := range gates {
		for _, cost := range []string{"time, ", "CPU, "} {
			base, tenfold := cost+filesRun(gate, 1), cost+filesRun(gate, 10)
			s.show("s", base)
			s.judge(atMost(tenfold, s.ratio(tenfold, base), 10, "times the base"))
		}
	}
}
