//go:build services

package main

import (
	"context"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twg-io/twg/bench/peers"
)

// loggedRunner notes who is started.
type loggedRunner struct {
	peers.Runner
	started *[]string
}

func (r loggedRunner) Start(ctx context.Context, j peers.Job) (int, error) {
	*r.started = append(*r.started, filepath.Base(j.Dir))
	return r.Runner.Start(ctx, j)
}

// fieldOfTwg has twg stand in for the peers. Counted by partition, "lossy" has four records.
func fieldOfTwg(t *testing.T, o options, started *[]string) *field {
	t.Helper()
	f, err := gather(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.kill)
	f.enter(t.Context(), peers.Peer{Name: "lossy", Identity: "partition", Get: o.tree().runner})
	f.enter(t.Context(), peers.Peer{Name: "unrated", FaultsOnly: true, Get: o.tree().runner})
	f.enter(t.Context(), peers.Peer{Name: "absent", Get: func(context.Context) (peers.Runner, string, error) {
		return nil, "", errors.New("not installed")
	}})
	for _, c := range f.Competitors {
		c.runner = loggedRunner{c.runner, started}
	}
	return f
}

func TestPeersTakeTurns(t *testing.T) {
	t.Chdir("..")
	o := options{Records: 40_000, Runs: 2, only: []string{"nobody"}, out: t.TempDir()}
	var started []string
	f, a := fieldOfTwg(t, o, &started), &arena{records: o.Records, dir: filepath.Join(o.out, "peers")}
	t.Cleanup(a.close)
	if err := a.open(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := a.measureRates(t.Context(), f); err != nil {
		t.Fatal(err)
	}
	if got, want := strings.Join(started, " "), "twg twg-again lossy twg twg-again twg lossy"; got != want {
		t.Errorf("started %s, want %s", got, want)
	}
	var report strings.Builder
	f.write(&report)
	for _, want := range []string{"| 40,000 |\n| twg-again ", "| 40,000 |\n| lossy ", "| 4 |\n\n| PostgreSQL alone",
		"| twg's rows |", "| only id and value |", "Medians of 2 rounds. Not judged", "Skipped absent: not installed"} {
		if !strings.Contains(report.String(), want) {
			t.Errorf("no %q in\n%s", want, &report)
		}
	}
}
