package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/bench/peers"
)

// What PEERS may be.
const (
	peersAll    = "1"
	peersSpeed  = "speed"
	peersFaults = "faults"
)

// twgAgain is twg a second time: how it differs from the first is the noise.
const twgAgain = "twg-again"

// competitor is twg or a peer, with its results.
type competitor struct {
	Name    string  `json:"name"`
	Version string  `json:"version"`
	Rounds  []lap   `json:"rounds,omitempty"`
	Killed  *ordeal `json:"after_kill,omitempty"`
	Outage  *ordeal `json:"after_outage,omitempty"`

	peer   peers.Peer
	runner peers.Runner
}

// field is everybody who is compared. twg is the first.
type field struct {
	Options     options       `json:"options"`
	Competitors []*competitor `json:"programs"`
	Ceilings    []*ceiling    `json:"ceilings,omitempty"`
	// Skipped has the reason for each peer that could not be had.
	Skipped map[string]string `json:"skipped,omitempty"`
}

// checkPeers checks PEERS, and ONLY, which then names peers.
func (o options) checkPeers() error {
	if !slices.Contains([]string{peersAll, peersSpeed, peersFaults}, o.peers) || o.base != "" {
		return fmt.Errorf("PEERS=%s: want 1, speed or faults, and no BASE", o.peers)
	}
	var names []string
	for _, p := range peers.All() {
		names = append(names, p.Name)
	}
	for _, name := range o.only {
		if !slices.Contains(names, name) {
			return fmt.Errorf("ONLY=%s: with PEERS, choose from %s", name, quoted(names))
		}
	}
	return nil
}

func gather(ctx context.Context, o options) (*field, error) {
	if err := o.tree().compile(ctx, o.profile, twgPrograms...); err != nil {
		return nil, err
	}
	f := &field{Options: o, Skipped: map[string]string{}}
	for _, name := range []string{twg.name, twgAgain} {
		f.enter(ctx, peers.Peer{Name: name, Identity: "partition, position", Warms: name == twg.name, Get: o.tree().runner})
	}
	for _, p := range peers.All() {
		if len(o.only) == 0 || slices.Contains(o.only, p.Name) {
			f.enter(ctx, p)
		}
	}
	return f, ctx.Err()
}

func (f *field) enter(ctx context.Context, p peers.Peer) {
	runner, version, err := p.Get(ctx)
	if err != nil {
		f.Skipped[p.Name] = err.Error()
		return
	}
	f.Competitors = append(f.Competitors, &competitor{Name: p.Name, Version: version, peer: p, runner: runner})
}

// runner runs twg as the peers run: until it is stopped.
func (b build) runner(ctx context.Context) (peers.Runner, string, error) {
	version, err := describeTree(ctx)
	if err != nil {
		version = "this tree" // not a git checkout
	}
	return &peers.Process{Command: func(j peers.Job) (*exec.Cmd, error) {
		program, err := filepath.Abs(filepath.Join(b.bin(), "twg"))
		if err != nil {
			return nil, err
		}
		text := fmt.Sprintf(pipelineText, j.Broker, quoted([]string{j.Topic}), j.Group, fmt.Sprintf(postgresText, j.DSN, j.Table))
		return exec.Command(program, "run", "bench.hcl"), os.WriteFile(filepath.Join(j.Dir, "bench.hcl"), []byte(text), 0o644)
	}}, version, nil
}

// benchPeers reports what it has measured even if a run fails.
func benchPeers(ctx context.Context, o options) error {
	f, err := gather(ctx, o)
	if err != nil {
		return err
	}
	a := &arena{records: o.Records, dir: filepath.Join(o.out, "peers")}
	defer a.close()
	defer f.kill()
	if err := a.open(ctx); err != nil {
		return err
	}
	if o.peers != peersFaults {
		err = a.measureRates(ctx, f)
	}
	if o.peers != peersSpeed && err == nil {
		f.kill() // memory is that of a fresh process
		err = a.measureFaults(ctx, f)
	}
	return errors.Join(err, f.publish(a.dir))
}

func (f *field) kill() {
	for _, c := range f.Competitors {
		c.runner.Kill()
	}
}
