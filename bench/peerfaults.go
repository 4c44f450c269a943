package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
)

const peerOutage = 10 * time.Second

// ordeal is a run with a fault in the middle.
type ordeal struct {
	arrivals
	// Memory is the peak while the database was down.
	Memory float64 `json:"peak_rss_mb,omitempty"`
	// Restarted means that the program did not resume by itself.
	Restarted bool `json:"needed_restart"`
}

// mishap is what happens to a trial. It notes what it sees meanwhile.
type mishap func(context.Context, *trial, *ordeal) error

func (a *arena) measureFaults(ctx context.Context, f *field) (err error) {
	for _, c := range f.Competitors {
		if c.Name == twgAgain {
			continue
		}
		if c.Outage, err = a.runOrdeal(ctx, c, stopDatabase); err != nil {
			return a.blame(c, err)
		}
		if c.Killed, err = a.runOrdeal(ctx, c, killProgram); err != nil {
			return a.blame(c, err)
		}
		fmt.Fprintf(os.Stderr, "bench: %s: duplicates / lost: %s after kill -9, %s after the outage\n", c.Name, c.Killed, c.Outage)
	}
	return nil
}

func (a *arena) runOrdeal(ctx context.Context, c *competitor, happen mishap) (*ordeal, error) {
	o := &ordeal{}
	t, err := a.begin(ctx, c)
	if err == nil {
		err = t.underway(ctx)
	}
	if err == nil {
		err = happen(ctx, t, o)
	}
	if err == nil {
		o.Restarted, err = t.resume(ctx)
	}
	if err == nil {
		o.arrivals, err = a.count(ctx, c.peer.Identity)
	}
	if err != nil {
		return nil, err
	}
	return o, c.check(o.arrivals)
}

// resume restarts a program that has given up, as an operator would: what it has not
// committed is not lost.
func (t *trial) resume(ctx context.Context) (restarted bool, err error) {
	if err := t.finish(ctx); !errors.Is(err, errStalled) {
		return false, err
	}
	if err := t.crash(ctx); err != nil {
		return true, err
	}
	return true, t.finish(ctx)
}

func killProgram(ctx context.Context, t *trial, _ *ordeal) error { return t.crash(ctx) }

func stopDatabase(ctx context.Context, t *trial, o *ordeal) error {
	if err := t.database.server.Stop(ctx); err != nil {
		return err
	}
	watch := t.watch()
	select {
	case <-ctx.Done():
	case <-time.After(peerOutage):
	}
	watch.finish()
	o.Memory = mb(slices.Max(watch.total.values))
	return t.database.startAgain(ctx)
}

func (d *database) startAgain(ctx context.Context) error {
	_ = d.conn.Close(ctx)
	if err := d.server.Start(ctx); err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, d.dsn())
	if err == nil {
		d.conn = conn
	}
	return err
}
