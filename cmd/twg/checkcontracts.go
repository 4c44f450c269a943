package main

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/schemas"
	"github.com/twg-io/twg/host/contract/spec"
	"github.com/twg-io/twg/sdk"
)

// compile checks a pipeline's contracts without asking a registry. It returns nil
// if there are none, or if they have mistakes.
func (f *checkedFile) compile(ctx context.Context, specs []spec.Contract, routes spec.Routes) *schemas.Loaded {
	if len(specs) == 0 {
		return nil
	}
	loaded, err := schemas.Load(ctx, specs, routes, schemas.Options{Offline: true})
	if err != nil {
		f.contractsFailed(err)
		return nil
	}
	if slices.ContainsFunc(specs, func(c spec.Contract) bool { return f.config.Contract(c.Name).Doubtful() }) {
		return nil
	}
	return loaded
}

// compileUnused checks the contracts that no pipeline has.
func (f *checkedFile) compileUnused(ctx context.Context) {
	for _, c := range f.config.Contracts {
		if !slices.ContainsFunc(f.config.Pipelines, func(p *config.Pipeline) bool { return p.Uses(c.Name) }) {
			f.compile(ctx, []spec.Contract{c.Contract}, spec.Routes{Topics: map[string][]string{c.Name: {c.Name}}})
		}
	}
}

// contractsFailed reports each problem once, however many pipelines share its contract.
func (f *checkedFile) contractsFailed(err error) {
	problems, ok := errors.AsType[contract.Problems](err)
	if !ok {
		problems = contract.Problems{{Summary: "Contracts cannot be loaded", Detail: err.Error()}}
	}
	for _, p := range problems {
		for _, d := range f.config.Locate(config.ContractProblem(p)) {
			if !slices.Contains(f.diags, d) {
				f.diags = append(f.diags, d)
			}
		}
	}
}

// routes names the source's topics one by one, so that sinks can make their
// tables at the start and a registry's subject follows from its topic.
func (p *checkedPipeline) routes() spec.Routes {
	routes := spec.Routes{Default: p.Routes.Default, Topics: maps.Clone(p.Routes.Topics)}
	for _, topic := range p.topics() {
		if len(routes.Topics[topic]) == 0 && len(routes.Default) > 0 {
			routes.Topics[topic] = routes.Default
		}
	}
	return routes
}

// topics are the same whether or not a command has started the source.
func (p *checkedPipeline) topics() []string {
	if p.Source == nil {
		return nil
	}
	return append(p.Source.Settings.Texts("topics"), p.Source.Settings.Texts("topic")...)
}

// withoutEchoes leaves out a sink's complaints about contracts that a reported
// mistake has kept from it.
func (p *checkedPipeline) withoutEchoes(own sdk.Diagnostics) sdk.Diagnostics {
	lost := p.contracts == nil && len(p.Contracts) > 0 || p.RoutesInDoubt()
	return slices.DeleteFunc(slices.Clone(own), func(d sdk.Diagnostic) bool { return lost && strings.Contains(d.Summary+d.Detail, "contract") })
}

// pinSchemas asks the registries that typed sinks depend on, and checks those
// sinks again with the columns that are known now.
func (f *checkedFile) pinSchemas(ctx context.Context, a *app, l launcher) error {
	for _, p := range f.pipelines {
		if a.offline || f.diags.HasErrors() || !p.hasTypedSink() || !slices.ContainsFunc(p.Contracts, hasRegistry) {
			continue
		}
		if err := f.loadOnline(ctx, a, p); err != nil {
			return err
		}
		for i, s := range p.sinks {
			if s.getsRows() && p.contracts != nil {
				p.sinks[i].plugin = f.plugin(ctx, l, p, sdk.KindSink, s.Plugin, s.Settings, p.contractsOf(s.Sink), s.Problem)
			}
		}
	}
	return nil
}

func hasRegistry(c spec.Contract) bool { return c.Schema.Registry != nil }

// loadOnline returns an error only for a registry that stays away; other problems become diagnostics.
func (f *checkedFile) loadOnline(ctx context.Context, a *app, p *checkedPipeline) error {
	unavailable := func(err error) bool { return errors.Is(err, schemas.ErrUnavailable) }
	err := a.awaitRegistry(ctx, f.config.Secrets, unavailable, func(ctx context.Context) (err error) {
		p.contracts, err = schemas.Load(ctx, p.Contracts, p.routes(), schemas.Options{})
		return err
	})
	if errors.Is(err, errInterrupted) || codeOf(err) == exitEnvironment {
		return err
	}
	if err != nil {
		f.contractsFailed(err)
	}
	return nil
}
