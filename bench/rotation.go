package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	rotationRow = "growth-rotation"
	// The smaller run has a log for every rowsForALog of ROWS.
	rowsForALog = 2500
	// rotationPace is about what logrotate takes for a small log.
	rotationPace = 2 * time.Millisecond
	fewLogs      = "CPU, base"
	tenTimesLogs = "CPU, ten times the logs"
)

func (h *harness) rotationPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	s, logs := sample{}, max(h.options.Records/rowsForALog, 1)
	return s, inOrder(swap, []func() error{
		func() (err error) { s[fewLogs], err = h.runRotation(ctx, c, logs); return err },
		func() (err error) { s[tenTimesLogs], err = h.runRotation(ctx, c, 10*logs); return err },
	})
}

// runRotation follows logs, and returns the CPU seconds that their rotation costs twg.
func (h *harness) runRotation(ctx context.Context, c benchCase, logs int64) (cpu float64, err error) {
	t, err := h.prepare(ctx, twg, h.place(c))
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(t.dir)
	pipeline := filepath.Join(t.dir, "bench.hcl")
	text := fmt.Appendf(nil, rotationText, logsDir(t), t.place.sink(t))
	if err := errors.Join(writeLogs(t, logs), os.WriteFile(pipeline, text, 0o644)); err != nil {
		return 0, err
	}
	var watch *sampler
	var began time.Time
	g, running := errgroup.WithContext(ctx)
	stop := make(chan struct{})
	g.Go(func() (err error) {
		_, watch, err = h.watch(h.twg(running, "run", "--json", pipeline), roleHost, stop)
		return err
	})
	g.Go(func() (err error) {
		defer close(stop)
		began, err = h.rotateAll(running, t, logs)
		return err
	})
	if err := g.Wait(); err != nil {
		return 0, err
	}
	return max(watch.twgSeconds(began, time.Now()), leastCPU), h.database.holdsEachOnce(ctx, "topic, position, value", logs*(linesPerFile+2))
}

const rotationText = `pipeline "bench" {
  source "file-source" {
    config {
      cluster = "bench"
      path    = %q
      pattern = "*.log"
    }
  }
%s}
`

// rotateAll waits for the logs' first lines, rotates them, and waits for the rest.
func (h *harness) rotateAll(ctx context.Context, t task, logs int64) (began time.Time, err error) {
	err = h.awaitRows(ctx, logs*linesPerFile)
	began = time.Now()
	for i := int64(0); i < logs && err == nil; i++ {
		err = copyTruncate(filepath.Join(logsDir(t), fmt.Sprint(i, ".log")))
		time.Sleep(rotationPace)
	}
	if err != nil {
		return began, err
	}
	return began, h.awaitRows(ctx, logs*(linesPerFile+2))
}

// copyTruncate leaves one new line in a log's copy, and one in the log.
func copyTruncate(log string) error {
	old, err := os.ReadFile(log)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(log+".1", append(old, "last\n"...), 0o644), os.WriteFile(log, []byte("first\n"), 0o644))
}

func (h *harness) awaitRows(ctx context.Context, n int64) error {
	return reach(n, 100*time.Millisecond, func() (rows int64, _ error) {
		_ = h.database.conn.QueryRow(ctx, "select count(*) from "+tableName).Scan(&rows) // twg has yet to create it
		return rows, ctx.Err()
	})
}

func concludeRotation(s *scenario) {
	s.show("s", fewLogs)
	s.judge(atMost(tenTimesLogs, s.ratio(tenTimesLogs, fewLogs), 10, "times the base"))
}
