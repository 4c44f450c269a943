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
	manyFilesRow    = "growth-files"
	rebuildFilesRow = "growth-rebuild"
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
%s}
`

const manyFilesTable = `  sink "postgres" "table" {
    role    = %q
    durable = true
    config {
      dsn   = %q
      table = %q
    }
  }
`

const manyFilesLake = `  sink "parquet" "lake" {
    role    = %q
    durable = true
    config { dir = %q }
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
// server took for it. To measure rebuilding, an earlier run fills the gating sink alone.
func (h *harness) runOverFiles(ctx context.Context, c benchCase, gate string, files int64) (took, cpu float64, err error) {
	t, err := h.prepare(ctx, twg, h.place(c))
	if err != nil {
		return 0, 0, err
	}
	defer os.RemoveAll(t.dir)
	limited, cancel := context.WithTimeout(ctx, patience(files*rowsForAFile))
	defer cancel()
	err = writeLogs(t, files)
	if err == nil && c.scenario == rebuildFilesRow {
		err = h.fillAlone(limited, t, gate)
	}
	if err != nil {
		return 0, 0, err
	}
	pipeline, err := h.writeLogsPipeline(t, gate, gates...)
	if err != nil {
		return 0, 0, err
	}
	began := time.Now()
	_, watch, err := h.watch(h.twg(limited, "run", "--until-caught-up", "--json", pipeline), roleHost, nil)
	if err != nil {
		return 0, 0, err
	}
	ended := time.Now()
	for _, role := range []string{roleHost, roleSource, roleSink, roleDatabase} {
		cpu += watch.cpuSeconds(role, began, ended)
	}
	return ended.Sub(began).Seconds(), max(cpu, leastCPU), h.verifyLogs(ctx, t, files*linesPerFile)
}

func logsDir(t task) string { return filepath.Join(t.dir, "logs") }

func writeLogs(t task, files int64) error {
	err := os.Mkdir(logsDir(t), 0o755)
	for i := int64(0); i < files && err == nil; i++ {
		err = os.WriteFile(filepath.Join(logsDir(t), fmt.Sprint(i, ".log")), []byte(strings.Repeat(fmt.Sprintln("a line of file", i), linesPerFile)), 0o644)
	}
	return err
}

// writeLogsPipeline returns the name of a pipeline file with the given sinks.
func (h *harness) writeLogsPipeline(t task, gate string, sinks ...string) (string, error) {
	var blocks string
	for _, sink := range sinks {
		role := map[bool]string{true: "primary-raw", false: "secondary"}[sink == gate]
		if sink == postgresSink {
			blocks += fmt.Sprintf(manyFilesTable, role, h.database.dsn(), tableName)
		} else {
			blocks += fmt.Sprintf(manyFilesLake, role, lakeDir(t, "lake"))
		}
	}
	pipeline := filepath.Join(t.dir, "bench.hcl")
	return pipeline, os.WriteFile(pipeline, fmt.Appendf(nil, manyFilesText, logsDir(t), blocks), 0o644)
}

func (h *harness) fillAlone(ctx context.Context, t task, gate string) error {
	pipeline, err := h.writeLogsPipeline(t, gate, gate)
	if err == nil {
		_, _, err = h.watch(h.twg(ctx, "run", "--until-caught-up", "--json", pipeline), roleHost, nil)
	}
	return err
}

// verifyLogs checks that both sinks have each line once.
func (h *harness) verifyLogs(ctx context.Context, t task, lines int64) error {
	if err := h.database.holdsEachOnce(ctx, "topic, position", lines); err != nil {
		return err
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
