package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	latencyRow  = "latency"
	latencySpan = 5 * time.Second
	atTrickle   = " at 100 records/s"
	atHalfRate  = " at half the full rate"
)

func (h *harness) latencyPair(ctx context.Context, c benchCase, _ bool) (sample, error) {
	full, err := h.runOnce(ctx, twg, h.place(c), c.topic)
	if err != nil {
		return nil, err
	}
	s := sample{"full rate": full.rowsPerSecond}
	for name, rate := range map[string]float64{atTrickle: 100, atHalfRate: full.rowsPerSecond / 2} {
		ms, err := h.latencies(ctx, c, rate)
		if err != nil {
			return nil, fmt.Errorf("latency%s: %w", name, err)
		}
		slices.Sort(ms)
		s["p50"+name], s["p99"+name] = ms[len(ms)/2], ms[len(ms)*99/100]
	}
	return s, nil
}

// latencies runs twg beside a steady producer, and returns milliseconds for each record.
func (h *harness) latencies(ctx context.Context, c benchCase, rate float64) (ms []float64, err error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	f, err := h.newFeed(ctx, partitions, makeRecords(1))
	if err != nil {
		return nil, err
	}
	defer f.close(ctx)
	t, err := h.prepare(ctx, twg, h.place(c), f.topic)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(t.dir)
	g, running := errgroup.WithContext(ctx)
	stop := make(chan struct{})
	g.Go(func() error { return h.runUntil(running, t, stop) })
	g.Go(func() (err error) {
		defer close(stop)
		ms, err = timeArrivals(running, f, h.database, rate)
		return err
	})
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return ms, f.verify(ctx, h.database)
}

func (h *harness) runUntil(ctx context.Context, t task, stop <-chan struct{}) error {
	cmd, err := twg.command(ctx, t)
	if err != nil {
		return err
	}
	cmd.Args = slices.DeleteFunc(cmd.Args, func(arg string) bool { return arg == "--until-caught-up" })
	_, _, err = h.watch(cmd, roleHost, stop)
	return err
}

func concludeLatency(s *scenario) {
	s.show("rows/s", "full rate")
	s.show("ms", "p50"+atTrickle, "p50"+atHalfRate)
	s.judge(
		atMost("p99"+atTrickle, s.median("p99"+atTrickle), 100, "ms"),
		atMost("p99"+atHalfRate, s.median("p99"+atHalfRate), 1000, "ms"),
	)
}
