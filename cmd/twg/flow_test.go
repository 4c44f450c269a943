package main

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/flow"
	hostmemory "github.com/twg-io/twg/host/memory"
	"github.com/twg-io/twg/host/pipeline"
)

// A file that says nothing gives what the package flow has as its defaults, so
// that the two cannot come apart.
func TestFlowDefaults(t *testing.T) {
	c, _ := config.Load("x.hcl", []byte(`pipeline "p" {}`), config.Env{})
	got := flowControl(&c.Pipelines[0].Flow)
	if got.Pressure != flow.DefaultPressure || got.Stuck != flow.DefaultStuck || got.WarmUp != pipeline.DefaultWarmUp || got.RecordSize != 0 {
		t.Errorf("%+v", got)
	}
}

// A stuck pipeline has an exit code of its own.
func TestStuckExitCode(t *testing.T) {
	r := &run{secrets: &config.Secrets{}}
	p := &pipelineRun{checkedPipeline: &checkedPipeline{Pipeline: &config.Pipeline{Name: "p"}}, startup: newStartup(0, func() {})}
	for err, want := range map[error]int{fmt.Errorf("%w: memory is at 95 %%", pipeline.ErrStuck): 4, os.ErrClosed: 1, nil: 0} {
		p.err = err
		if got := codeOf(r.explain(p)); got != want {
			t.Errorf("%v: exit code %d, want %d", err, got, want)
		}
	}
}

// What pipelines are told of memory is this process's, and memory_limit bounds
// it.
func TestMemoryReader(t *testing.T) {
	const limit = 1 << 20 // below what any machine gives
	resident, got := memoryReader(fakeLauncher{}, limit, slog.New(slog.DiscardHandler))()
	if got != limit || resident < limit {
		t.Errorf("resident %d, limit %d", resident, got)
	}
}

func TestACgroupBelowThePlanIsWarnedOf(t *testing.T) {
	for u, warns := range map[hostmemory.Usage]bool{
		{Limit: 120 << 20, From: "cgroup"}:       true,
		{Limit: 600 << 20, From: "cgroup"}:       false,
		{Limit: 120 << 20, From: "memory_limit"}: false, // validation has said so
		{}:                                       false,
	} {
		var said strings.Builder
		warnOfCgroup(slog.New(slog.NewTextHandler(&said, nil)), u, 600<<20)
		if strings.Contains(said.String(), `limit="120 MiB" planned="600 MiB"`) != warns || !warns && said.Len() > 0 {
			t.Errorf("%+v: %q", u, &said)
		}
	}
}

// Whoever asks within a second gets the same reading, and then a new one.
func TestMemoryIsReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := int64(0)
		var log bytes.Buffer
		r := reading{log: slog.New(slog.NewTextHandler(&log, nil)), read: func() (hostmemory.Usage, error) {
			if n++; n > 3 {
				return hostmemory.Usage{Resident: n}, errors.New("no /proc")
			}
			return hostmemory.Usage{Resident: n, Limit: 9}, nil
		}}
		for i, want := range []int64{1, 1, 2, 2, 3, 3, 0, 0, 0} {
			if got, _ := r.get(); got != want {
				t.Errorf("reading %d: %d, want %d", i, got, want)
			}
			time.Sleep(500 * time.Millisecond)
		}
		if strings.Count(log.String(), "no /proc") != 1 {
			t.Errorf("logged:\n%s", log.String())
		}
	})
}

func TestFlowText(t *testing.T) {
	for want, f := range map[string]pipeline.Flow{
		"":                                     {},
		"critical, the sink is the bottleneck": {State: flow.Critical, SinkIsBottleneck: true},
		"degraded, 3 writes failed in a row":   {State: flow.Degraded, WriteFailures: 3},
		"critical, source paused":              {State: flow.Critical, Paused: true},
		"stuck for 5m0s":                       {Stuck: flow.Suspected, Stalled: 300e9},
	} {
		if got := flowText(f); got != want {
			t.Errorf("%+v: %q, want %q", f, got, want)
		}
	}
}
