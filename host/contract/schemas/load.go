// Package schemas makes contracts ready to convert records: it does the reading of
// schema files and registries that host/contract leaves to its caller.
package schemas

import (
	"context"
	"errors"
	"net/http"

	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/registry"
	"github.com/twg-io/twg/host/contract/spec"
)

// ErrUnavailable marks an error that may pass: a registry did not answer.
var ErrUnavailable = registry.ErrUnavailable

// Options change how Load reaches registries.
type Options struct {
	// Offline asks no registry and reads no certificates. Columns that only a
	// registry knows stay empty, and the set must not convert records.
	Offline bool
	// Transport replaces the network.
	Transport http.RoundTripper
}

// Loaded are the contracts of a pipeline. Any goroutine may use them.
type Loaded struct {
	Set  *contract.Set
	Pins []Pin
	// registries are by the name of a contract with a pin.
	registries map[string]*registry.Client
	catalogs   map[spec.Registry]*catalog
}

// Pin is the version of a subject that a contract reads its records as.
type Pin struct {
	Contract, Subject string
	Version, ID       int
}

// Load reads schema files, pins subjects, derives the columns that are left out and
// compiles the contracts. Its error is contract.Problems, with all of them, if the
// contracts are at fault.
func Load(ctx context.Context, specs []spec.Contract, routes spec.Routes, o Options) (*Loaded, error) {
	l := loader{Options: o, routes: routes, catalogs: map[spec.Registry]*catalog{}}
	l.loaded = &Loaded{registries: map[string]*registry.Client{}, catalogs: l.catalogs}
	compiled, err := l.compileAll(ctx, specs)
	if err == nil {
		l.loaded.Set, err = contract.NewSet(compiled, routes)
	}
	if err != nil {
		return nil, err
	}
	return l.loaded, nil
}

type loader struct {
	Options
	routes   spec.Routes
	catalogs map[spec.Registry]*catalog
	loaded   *Loaded
}

func (l *loader) compileAll(ctx context.Context, specs []spec.Contract) (compiled []*contract.Contract, _ error) {
	var all contract.Problems
	for _, c := range specs {
		one, err := l.compile(ctx, c)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		problems, ok := errors.AsType[contract.Problems](err)
		if err != nil && !ok {
			return nil, err
		}
		compiled, all = append(compiled, one), append(all, problems...)
	}
	return compiled, all.Err()
}

func (l *loader) compile(ctx context.Context, c spec.Contract) (*contract.Contract, error) {
	if c.Format == "" {
		c.Format = spec.JSON
	}
	options, err := l.prepare(ctx, &c)
	if err != nil {
		return nil, err
	}
	compiled, problems := contract.Compile(c, options)
	return compiled, problems.Err()
}

// prepare completes c from its schema, if it has one.
func (l *loader) prepare(ctx context.Context, c *spec.Contract) (contract.Options, error) {
	if err := checkSettings(c); err != nil || c.Schema == (spec.Schema{}) {
		return contract.Options{}, err
	}
	r := &reading{format: c.Format, framed: isFramed(c.Schema), readsHeaders: c.Schema.Framing == headerFraming}
	r.value.message, r.key.message = c.Schema.Message, c.Schema.KeyMessage
	for _, step := range []func(context.Context, *spec.Contract, *reading) error{readFiles, l.connect, l.pin} {
		if err := step(ctx, c, r); err != nil {
			return contract.Options{}, err
		}
	}
	exact := len(c.Columns) == 0 && c.Format != spec.JSON
	if err := complete(c, r); err != nil || l.Offline && c.Schema.Registry != nil {
		return contract.Options{}, err
	}
	return contract.Options{NewDecoder: r.newDecoder, ExactFloats: exact, Fingerprint: r.value.schema.fingerprint() + r.key.schema.fingerprint()}, nil
}

func (l *loader) connect(_ context.Context, c *spec.Contract, r *reading) error {
	settings := c.Schema.Registry
	if settings == nil {
		return nil
	}
	if l.catalogs[*settings] == nil {
		client, err := registry.New(*settings, l.transport())
		if err != nil {
			return problem(c, "registry", "Unusable registry", err.Error())
		}
		l.catalogs[*settings] = &catalog{client: client, choice: registry.Choice(settings.AvroReferences), entries: map[registry.ID]entry{}}
	}
	r.catalog = l.catalogs[*settings]
	return nil
}

func (o Options) transport() http.RoundTripper {
	if o.Offline {
		return noNetwork{}
	}
	return o.Transport
}

type noNetwork struct{}

func (noNetwork) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the contracts were loaded offline")
}
