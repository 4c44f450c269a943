package main

import (
	"cmp"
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
)

// traffic is records at a steady rate, over some of a topic's partitions.
type traffic struct {
	name       string
	rate       float64 // records/s; 0: half the full rate
	busy, idle int64
	p99        float64 // the target, in milliseconds
}

var (
	trickle     = traffic{" at 100 records/s", 100, partitions, 0, 100}
	besideIdle  = traffic{" at 100 records/s, beside 2,000 idle partitions", 100, partitions, 2000, 100}
	allTraffics = []traffic{
		trickle, besideIdle,
		{" at 1,000 records/s in one partition", 1000, 1, 0, 100},
		{" at half the full rate", 0, partitions, 0, 1000},
	}
)

func (h *harness) latencyPair(ctx context.Context, c benchCase, _ bool) (sample, error) {
	full, err := h.runOnce(ctx, twg, h.place(c), c.topic)
	if err != nil {
		return nil, err
	}
	s := sample{"full rate": full.rowsPerSecond}
	for _, load := range allTraffics {
		load.rate = cmp.Or(load.rate, full.rowsPerSecond/2)
		if err := h.measureLatency(ctx, c, load, s); err != nil {
			return nil, fmt.Errorf("latency%s: %w", load.name, err)
		}
	}
	return s, nil
}

func (h *harness) measureLatency(ctx context.Context, c benchCase, load traffic, into sample) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	f, err := h.newFeed(ctx, load.busy, load.idle, makeRecords(1))
	if err != nil {
		return err
	}
	defer f.close(ctx)
	t, err := h.prepare(ctx, twg, h.place(c), f.topic)
	if err != nil {
		return err
	}
	defer os.RemoveAll(t.dir)
	ms, cores, err := h.follow(ctx, t, f, load.rate)
	if err != nil {
		return err
	}
	slices.Sort(ms)
	into["p50"+load.name], into["p99"+load.name], into["CPU"+load.name] = ms[len(ms)/2], ms[len(ms)*99/100], cores
	return f.verify(ctx, h.database)
}

// follow runs twg beside a steady producer. It returns milliseconds for each record,
// and how many cores twg's processes kept busy.
func (h *harness) follow(ctx context.Context, t task, f *feed, rate float64) (ms []float64, cores float64, err error) {
	var watch *sampler
	var end time.Time
	g, running := errgroup.WithContext(ctx)
	stop := make(chan struct{})
	g.Go(func() (err error) {
		watch, err = h.runUntil(running, t, stop)
		return err
	})
	g.Go(func() (err error) {
		defer close(stop)
		ms, err = timeArrivals(running, f, h.database, rate)
		end = time.Now()
		return err
	})
	if err := g.Wait(); err != nil {
		return nil, 0, err
	}
	return ms, watch.twgSeconds(end.Add(-latencySpan), end) / latencySpan.Seconds(), nil
}

func (h *harness) runUntil(ctx context.Context, t task, stop <-chan struct{}) (*sampler, error) {
	cmd, err := twg.command(ctx, t)
	if err != nil {
		return nil, err
	}
	cmd.Args = slices.DeleteFunc(cmd.Args, func(arg string) bool { return arg == "--until-caught-up" })
	_, watch, err := h.watch(cmd, roleHost, stop)
	return watch, err
}

func concludeLatency(s *scenario) {
	s.show("rows/s", "full rate")
	for _, load := range allTraffics {
		s.show("ms", "p50"+load.name)
		s.show("cores", "CPU"+load.name)
		s.judge(atMost("p99"+load.name, s.median("p99"+load.name), load.p99, "ms"))
	}
	s.judge(atMost("CPU beside the idle partitions", s.ratio("CPU"+besideIdle.name, "CPU"+trickle.name), 2, "times that without"))
}
