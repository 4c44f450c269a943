package sample

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twg-io/twg/sdk"
)

// SourceOptions say what to take of a source.
type SourceOptions struct {
	Records int
	// Limits may name the only topic to read.
	Limits sdk.Limits
	// Patience is how long the source may be silent; 0: for ever.
	Patience time.Duration
	// Hide takes secrets out of what the source says and of the names of its streams.
	Hide func(string) string
}

const (
	credit       = 4 << 20
	closeTimeout = 5 * time.Second
)

var errSilent = errors.New("the source has sent nothing")

// FromSource reads streams from their beginning, and takes about as many records
// of each. It never commits. See Harmless for the sources that it suits.
func FromSource(ctx context.Context, source sdk.Source, o SourceOptions) (*Sample, error) {
	in := &inbox{options: o, moved: make(chan struct{}, 1)}
	err := in.read(ctx, source)
	return conclude(in.sample(), err)
}

func (in *inbox) read(ctx context.Context, source sdk.Source) error {
	reader, err := source.Open(ctx, in)
	if err != nil {
		return err
	}
	err = reading{reader, in}.all(ctx)
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTimeout)
	defer cancel()
	reader.Close(closing)
	return err
}

// conclude makes do with what a source has sent before it fell silent.
func conclude(s *Sample, err error) (*Sample, error) {
	switch {
	case err != nil && !errors.Is(err, errSilent):
		return nil, err
	case len(s.Records) == 0:
		why := cmp.Or(err, errors.New("there are no records"))
		return nil, errors.New(strings.Join(append([]string{why.Error()}, s.Notes...), ". "))
	case err != nil:
		s.note("Not all streams were read: %v.", err)
	}
	return s, nil
}

type reading struct {
	sdk.Reader
	in *inbox
}

func (r reading) all(ctx context.Context) error {
	r.grant(credit)
	for {
		next := r.in.next()
		if next.finished {
			return next.err
		}
		if err := r.take(ctx, next); err != nil {
			return err
		}
	}
}

// take does a step and waits for the source to move.
func (r reading) take(ctx context.Context, s step) error {
	if patience := r.in.options.Patience; patience > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, patience, fmt.Errorf("%w for %s", errSilent, patience))
		defer cancel()
	}
	if err := errors.Join(r.drop(ctx, s.drop), r.start(ctx, s.start)); err != nil {
		return cmp.Or(context.Cause(ctx), err)
	}
	r.grant(s.credit)
	select {
	case <-r.in.moved:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (r reading) grant(bytes int64) {
	if g, ok := r.Reader.(sdk.CreditGranter); ok && bytes > 0 {
		g.Grant(bytes)
	}
}

func (r reading) drop(ctx context.Context, runs []uint64) error {
	if len(runs) == 0 {
		return nil
	}
	return r.Drop(ctx, runs)
}

func (r reading) start(ctx context.Context, queries []sdk.Query) error {
	if len(queries) == 0 {
		return nil
	}
	resolved, err := r.Resolve(ctx, queries)
	if err != nil {
		return err
	}
	r.in.noteUnresolved(queries, resolved)
	return r.Start(ctx, r.in.begin(resolved))
}
