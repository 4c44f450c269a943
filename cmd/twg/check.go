package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/plugins"
	"github.com/twg-io/twg/sdk"
)

// checkedFile is a pipeline file with what its plugins say about it. validate,
// plan and run are prefixes of one path, and this is the part they share.
type checkedFile struct {
	config    *config.Config
	pipelines []*checkedPipeline
	diags     config.Diagnostics
	// missing counts the plugins that could not be found or started.
	missing int
}

// checkedPlugin is a plugin that was asked about its settings.
type checkedPlugin struct {
	// name is the file's name without its prefix, which is what the block says.
	name        string
	process     *process
	description sdk.Description
	settings    sdk.Settings
	caps        sdk.Capabilities
}

// fileMode returns a file's permissions.
func fileMode(path string) (fs.FileMode, error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	return info.Mode(), nil
}

// errInterrupted: a signal came while the plugins were being asked.
var errInterrupted = errors.New("stopped by a signal")

// checkFile reads a file and asks its plugins. The error is only about reading
// and the plugin directory; what is wrong with the file is in its diagnostics.
func (a *app) checkFile(ctx context.Context, name string) (*checkedFile, error) {
	f, err := a.checkParts(ctx, name, everyPart)
	if err != nil || f.missing > 0 || f.diags.HasErrors() || f.config.Withheld() != nil {
		return f, err
	}
	f.diags = append(f.diags, config.CheckMemory(f.config, memoryCeilings(f).Usual, bytesText)...)
	f.diags.Sort()
	return f, nil
}

// checkParts is checkFile for a command that needs only some of the plugins.
func (a *app) checkParts(ctx context.Context, name string, asked parts) (*checkedFile, error) {
	src, err := readPipelineFile(a, name)
	if err != nil {
		return nil, err
	}
	c, diags := config.Load(name, src, config.Env{LookupEnv: os.LookupEnv, ReadFile: os.ReadFile, Mode: fileMode, NoSecrets: a.Validate.NoSecrets})
	a.loaded = append(a.loaded, c.Secrets)
	f := &checkedFile{config: c, diags: diags}
	l, err := a.newLauncher(a.pluginDir(c), a.newLogger(a.stderr, c.Secrets))
	if err != nil {
		return nil, &exitError{exitEnvironment, err}
	}
	onKill(l.kill)
	defer l.close()
	f.askPlugins(ctx, l, asked.withTables())
	f.compileUnused(ctx)
	if err := f.pinSchemas(ctx, a, l); err != nil {
		return nil, err
	}
	if ctx.Err() != nil { // the plugins did not fail, they were not waited for
		return nil, errInterrupted
	}
	f.diags = append(c.Roots(f.diags), c.Withheld()...)
	f.diags.Sort()
	return f, nil
}

func (f *checkedFile) askPlugins(ctx context.Context, l launcher, asked parts) {
	var together []config.Asked
	for _, p := range f.config.Pipelines {
		checked := f.pipeline(ctx, l, p, asked)
		f.pipelines = append(f.pipelines, checked)
		together = append(together, config.Asked{Pipeline: p, Source: checked.source.capabilities(), Gate: checked.gateCapabilities()})
	}
	f.diags = append(f.diags, config.CheckTogether(together)...)
	f.diags = append(f.diags, config.CheckRaws(together)...)
}

func (f *checkedFile) pipeline(ctx context.Context, l launcher, p *config.Pipeline, asked parts) *checkedPipeline {
	out := &checkedPipeline{Pipeline: p}
	out.contracts = f.compile(ctx, p.Contracts, out.routes())
	if s := p.Source; s != nil && s.Plugin != "" && asked(p, nil) {
		out.source = f.plugin(ctx, l, out, sdk.KindSource, s.Plugin, s.Settings, nil, s.Problem)
	}
	sinks := make([]*sdk.Capabilities, len(p.Sinks))
	for i, s := range p.Sinks {
		k := checkedSink{Sink: s}
		if s.Plugin != "" && asked(p, s) {
			k.plugin = f.plugin(ctx, l, out, sdk.KindSink, s.Plugin, s.Settings, out.contractsOf(s), s.Problem)
		}
		if k.plugin != nil {
			f.diags = append(f.diags, config.CheckFileAge(p, s, k.plugin.caps)...)
			f.diags = append(f.diags, config.CheckStuck(p, s, k.plugin.caps.AnswerTime, k.plugin.description.Schema, k.plugin.settings)...)
		}
		out.sinks = append(out.sinks, k)
		sinks[i] = k.plugin.capabilities()
	}
	f.diags = append(f.diags, config.CheckRoles(p, out.source.capabilities(), sinks)...)
	f.checkFormats(out)
	return out
}

// gateCapabilities are those of the sink that gates; nil: there is none, or it
// could not be asked.
func (p *checkedPipeline) gateCapabilities() *sdk.Capabilities {
	for _, s := range p.sinks {
		if s.Gates() {
			return s.plugin.capabilities()
		}
	}
	return nil
}

// problemFunc makes a diagnostic about the block that names a plugin.
type problemFunc func(summary, detail string) config.Diagnostic

// plugin starts a plugin and checks its settings. nil: it could not be asked.
func (f *checkedFile) plugin(ctx context.Context, l launcher, of *checkedPipeline, kind sdk.PluginKind, name string, s *config.Settings, contracts []sdk.Contract, problem problemFunc) *checkedPlugin {
	proc, err := l.ask(ctx, name)
	if err != nil {
		f.missing++
		f.diags = append(f.diags, cannotStart(name, err, problem))
		return nil
	}
	p := &checkedPlugin{name: name, process: proc, description: proc.Describe()}
	if p.description.Kind != kind {
		f.diags = append(f.diags, problem("Wrong kind of plugin",
			fmt.Sprintf("The plugin %q is a %s, and this is a %s block.", name, p.description.Kind, kind)))
		return nil
	}
	settings, diags := config.CheckSettings(s, p.description.Schema)
	f.diags = append(f.diags, diags...)
	settings = settings.WithContracts(contracts)
	caps, own := proc.Configure(settings)
	f.diags = append(f.diags, s.FromPlugin(of.withoutEchoes(own))...)
	if diags.HasErrors() || own.HasErrors() || !s.Complete() {
		return nil
	}
	p.settings, p.caps = settings, caps
	return p
}

func cannotStart(name string, err error, problem problemFunc) config.Diagnostic {
	if missing, ok := errors.AsType[*plugins.NotFoundError](err); ok {
		return problem("Plugin not found", config.Guess(name, missing.Have)+err.Error())
	}
	if errors.Is(err, errNoPlugin) {
		return problem("Plugin not found", err.Error())
	}
	return problem("Plugin cannot be started", fmt.Sprintf("The plugin %q: %v", name, err))
}

// capabilities is nil for a plugin that could not be asked.
func (p *checkedPlugin) capabilities() *sdk.Capabilities {
	if p == nil {
		return nil
	}
	return &p.caps
}

// report writes the diagnostics to stderr and returns what the exit code
// should say about them.
func (f *checkedFile) report(a *app) error {
	if err := config.WriteText(a.stderr, f.diags); err != nil {
		return err
	}
	return f.verdict()
}

// verdict: what is wrong in the file comes before what is not there, since
// only the first is the file's fault alone.
func (f *checkedFile) verdict() error {
	n := 0
	for _, d := range f.diags {
		if d.IsError() {
			n++
		}
	}
	switch {
	case n == 0:
		return nil
	case n == f.missing:
		return &exitError{code: exitEnvironment}
	}
	return &exitError{code: exitUsage}
}
