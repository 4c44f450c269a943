package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
)

// measureRates lets another program begin each round, and the ceilings end it.
func (a *arena) measureRates(ctx context.Context, f *field) error {
	all := slices.DeleteFunc(slices.Clone(f.Competitors), func(c *competitor) bool { return c.peer.FaultsOnly })
	f.Ceilings = newCeilings()
	err := a.warmUp(ctx, all, f.Ceilings)
	for round := 1; round <= f.Options.Runs && err == nil; round++ {
		fmt.Fprintf(os.Stderr, "bench: round %d of %d\n", round, f.Options.Runs)
		if err = a.runPrograms(ctx, inTurn(all, round)); err == nil {
			err = a.runCeilings(ctx, f.Ceilings)
		}
	}
	return err
}

// inTurn is a row of a Williams square: 0, 1, -1, 2, -2 and so on, shifted by the round. In a
// plain rotation, each program would always meet what the same other has left behind.
func inTurn[T any](all []T, round int) []T {
	n, order := len(all), make([]T, len(all))
	for i := range order {
		offset := (i + 1) / 2
		if i%2 == 0 {
			offset = n - offset
		}
		order[i] = all[(round+offset)%n]
	}
	if n%2 == 1 && round%2 == 0 { // an odd square needs its mirror image
		slices.Reverse(order)
	}
	return order
}

// warmUp is not counted. It warms up the servers and the JVM, and gives the ceilings their rows.
func (a *arena) warmUp(ctx context.Context, all []*competitor, ceilings []*ceiling) error {
	for _, c := range all {
		if !c.peer.Warms {
			continue
		}
		_, err := a.runLap(ctx, c)
		if err == nil && c.Name == twg.name {
			err = a.keepRows(ctx, ceilings)
		}
		if err != nil {
			return a.blame(c, err)
		}
	}
	return nil
}

func (a *arena) runPrograms(ctx context.Context, all []*competitor) error {
	for _, c := range all {
		l, err := a.runLap(ctx, c)
		if err != nil {
			return a.blame(c, err)
		}
		fmt.Fprintf(os.Stderr, "bench: %s: %.0f rows/s, %.1f CPU s/M\n", c.Name, l.Rate, l.CPU)
		c.Rounds = append(c.Rounds, l)
	}
	return nil
}

func (a *arena) runCeilings(ctx context.Context, all []*ceiling) error {
	for _, c := range all {
		l, err := a.runCeiling(ctx, c)
		if err != nil {
			return fmt.Errorf("PostgreSQL alone, given %s: %w", c.Name, err)
		}
		fmt.Fprintf(os.Stderr, "bench: PostgreSQL alone, given %s: %.0f rows/s\n", c.Name, l.Rate)
		c.Rounds = append(c.Rounds, l)
	}
	return nil
}

func (a *arena) runLap(ctx context.Context, c *competitor) (lap, error) {
	t, err := a.begin(ctx, c)
	if err != nil {
		return lap{}, err
	}
	l, err := t.timeLap(ctx)
	return l, cmp.Or(err, c.check(l.arrivals))
}

// check holds twg to its promise. What the peers do is only reported.
func (c *competitor) check(a arrivals) error {
	if c.Name == twg.name || c.Name == twgAgain {
		return a.exact()
	}
	return nil
}
