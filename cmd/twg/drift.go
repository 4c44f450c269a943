package main

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"time"

	"github.com/twg-io/twg/host/admin/view"
	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/host/contract/schemas"
)

const (
	driftEvery = time.Minute
	// nullsSeenAfter is how many rows it takes before an empty column means something.
	nullsSeenAfter = 100
	shownNames     = 8
)

// drift watches how records and registries move away from a pipeline's contracts.
// It is nil for a pipeline without a typed sink.
type drift struct {
	contracts *schemas.Loaded
	secrets   *config.Secrets

	mu    sync.Mutex
	newer map[string]int // the latest schema version, by contract
}

func newDrift(p *checkedPipeline, secrets *config.Secrets) *drift {
	if !p.hasTypedSink() {
		return nil
	}
	return &drift{contracts: p.contracts, secrets: secrets, newer: map[string]int{}}
}

// watch logs each finding once, until ctx ends.
func (d *drift) watch(ctx context.Context, log *slog.Logger, alarm func(string)) {
	for said := (findings{}); d != nil && ctx.Err() == nil; {
		for _, err := range d.contracts.Recheck(ctx) {
			if said.add(err.Error()) {
				alarm(err.Error())
			}
		}
		d.askRegistries(ctx, log)
		for _, line := range driftLines(d.view()) {
			if said.add(line) {
				log.Info(line)
			}
		}
		select {
		case <-time.After(driftEvery):
		case <-ctx.Done():
		}
	}
}

type findings map[string]bool

func (f findings) add(line string) (isNew bool) {
	isNew, f[line] = !f[line], true
	return isNew
}

func (d *drift) askRegistries(ctx context.Context, log *slog.Logger) {
	pins, err := d.contracts.Newer(ctx)
	if err != nil {
		log.Debug("look for newer schemas", "error", err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, p := range pins {
		d.newer[p.Contract] = p.Version
	}
}

func (d *drift) view() (out []view.Contract) {
	if d == nil {
		return nil
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	tables := d.contracts.Set.Tables()
	for i, o := range d.contracts.Set.Observations() {
		c := view.Contract{Name: o.Contract, Version: tables[i].Version, NewerSchema: d.newer[o.Contract]}
		for _, field := range o.NewFields {
			c.NewFields = append(c.NewFields, preview.Printable(d.secrets.Hide(field)))
		}
		if o.Rows >= nullsSeenAfter {
			c.AlwaysNull = o.AlwaysNull
		}
		out = append(out, c)
	}
	return out
}

func driftLines(contracts []view.Contract) (lines []string) {
	for _, c := range contracts {
		if len(c.NewFields) > 0 {
			lines = append(lines, fmt.Sprintf("contract %q has no column for %s", c.Name, someOf(c.NewFields)))
		}
		if len(c.AlwaysNull) > 0 {
			lines = append(lines, fmt.Sprintf("contract %q has columns that were always null; check their names and from: %s", c.Name, someOf(c.AlwaysNull)))
		}
		if c.NewerSchema > 0 {
			lines = append(lines, fmt.Sprintf("contract %q is pinned to an older schema than the registry's version %d", c.Name, c.NewerSchema))
		}
	}
	return lines
}

func someOf(names []string) string {
	if more := len(names) - shownNames; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:shownNames], ", "), more)
	}
	return strings.Join(names, ", ")
}
