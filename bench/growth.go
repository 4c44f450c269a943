package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
)

const growthRow = "growth"

// workload is the base, or the base with one dimension multiplied.
type workload struct {
	name                      string
	records, partitions, size int64
}

var workloads = []workload{
	{"base", 1, 1, 1},
	{"ten times the records", 10, 1, 1},
	{"ten times the partitions", 1, 10, 1},
	{"ten times the record size", 1, 1, 10},
}

func (h *harness) growthPair(ctx context.Context, c benchCase, swap bool) (sample, error) {
	s, order := sample{}, slices.Clone(workloads)
	if swap {
		slices.Reverse(order)
	}
	for _, w := range order {
		records := max(h.options.Records/10, 1) * w.records
		o, err := h.runWorkload(ctx, c, w, records)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", w.name, err)
		}
		s["time, "+w.name] = float64(records) / o.rowsPerSecond
		s["CPU, "+w.name] = max(o.cpu[roleHost]+o.cpu[roleSource]+o.cpu[roleSink], leastCPU)
		s["server CPU, "+w.name] = o.cpu[roleDatabase]
		s["memory, "+w.name] = mb(float64(o.peak[roleHost] + o.peak[roleSource] + o.peak[roleSink]))
	}
	return s, nil
}

func (h *harness) runWorkload(ctx context.Context, c benchCase, w workload, records int64) (outcome, error) {
	f, err := h.newFeed(ctx, partitions*w.partitions, 0, joinValues(makeRecords(1), int(w.size)))
	if err != nil {
		return outcome{}, err
	}
	defer f.close(ctx)
	f.sendUpTo(ctx, records)
	t, err := h.prepare(ctx, twg, h.place(c), f.topic)
	if err = cmp.Or(err, f.flush(ctx)); err != nil {
		return outcome{}, err
	}
	defer os.RemoveAll(t.dir)
	s, watch, err := h.execute(ctx, twg, t)
	if err = cmp.Or(err, f.verify(ctx, h.database)); err != nil {
		return outcome{}, err
	}
	return measureRun(twg, s, watch, records)
}

// joinValues makes one record of every n. Repeating a value would flatter compression.
func joinValues(records []kgo.Record, n int) (joined []kgo.Record) {
	for group := range slices.Chunk(records, n) {
		r := group[0]
		for _, next := range group[1:] {
			r.Value = append(r.Value, next.Value...)
		}
		joined = append(joined, r)
	}
	return joined
}

func concludeGrowth(s *scenario) {
	s.show("s", "time, base", "CPU, base", "server CPU, base")
	s.show("MB", "memory, base")
	for _, w := range workloads[1:] {
		s.show("MB", "memory, "+w.name)
		s.show("s", "server CPU, "+w.name)
		limit := max(2, float64(w.records*w.size)) // more partitions add only bookkeeping
		for _, cost := range []string{"time, ", "CPU, "} {
			s.judge(atMost(cost+w.name, s.ratio(cost+w.name, cost+"base"), limit, "times the base"))
		}
	}
}
