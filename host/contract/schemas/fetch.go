package schemas

import (
	"cmp"
	"context"
	"errors"
	"time"

	"golang.org/x/sync/errgroup"
)

const (
	// askFor is how long a round begins further fetches. One that has begun may finish: over
	// a slow link, a schema with many references would otherwise be begun again for ever.
	askFor        = 30 * time.Second
	fetchesAtOnce = 4
)

// Fetch asks once for the schemas that a converter's error waits for. After nil,
// convert again: each is known, or its records are refused. After an error the
// records are as good as before: call again after a pause.
func (l *Loaded) Fetch(ctx context.Context, pending error) error {
	wanted := unknownIDs(pending)
	if len(wanted) == 0 {
		return pending
	}
	var g errgroup.Group
	g.SetLimit(fetchesAtOnce)
	began := time.Now()
	for _, u := range wanted {
		if time.Since(began) >= askFor {
			return cmp.Or(g.Wait(), error(u))
		}
		g.Go(func() error { return u.in.fetch(ctx, u.id) })
	}
	return g.Wait()
}

func unknownIDs(err error) (found []unknownID) {
	switch err := err.(type) {
	case unknownID:
		return []unknownID{err}
	case interface{ Unwrap() error }:
		return unknownIDs(err.Unwrap())
	case interface{ Unwrap() []error }:
		for _, one := range err.Unwrap() {
			found = append(found, unknownIDs(one)...)
		}
	}
	return found
}

// Newer returns the latest version of each subject that has moved past its pin.
// Beside an error it returns those that it could ask for.
func (l *Loaded) Newer(ctx context.Context) (newer []Pin, failures error) {
	for _, pin := range l.Pins {
		latest, err := l.registries[pin.Contract].BySubject(ctx, pin.Subject, 0)
		if err == nil && latest.Version > pin.Version {
			newer = append(newer, Pin{pin.Contract, pin.Subject, latest.Version, latest.ID})
		}
		failures = errors.Join(failures, err)
	}
	return newer, failures
}
