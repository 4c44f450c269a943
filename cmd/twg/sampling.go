package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/sdk"
)

// sampleFlags are those of the commands that look at records and write nothing.
type sampleFlags struct {
	Pipeline       string        `help:"The pipeline, if the file has several." placeholder:"NAME"`
	Topic          string        `help:"Read only this topic." placeholder:"NAME"`
	Records        int           `help:"Read at most this many records." default:"10000"`
	Format         string        `help:"What a data file holds, json or csv (default: by its content)." enum:",json,csv" default:""`
	At             string        `help:"JSON pointer of the list of records in a document; / for the document itself." placeholder:"POINTER"`
	ConnectTimeout time.Duration `help:"Give up if the source or the registry has not answered for this long; 0: never." default:"30s"`
	JSON           bool          `help:"Print the result as JSON."`

	read sourceReader // nil: sample.FromSource
}

type sourceReader func(context.Context, sdk.Source, sample.SourceOptions) (*sample.Sample, error)

const maxSample = 1_000_000

func (c *sampleFlags) check() error {
	switch {
	case c.Records < 1 || c.Records > maxSample:
		return usageError("--records takes a number from 1 to %d", maxSample)
	case c.At != "" && c.At[0] != '/':
		return usageError("--at takes a JSON pointer, like /features")
	}
	return nil
}

// draft reads a pipeline file that may be unfinished, and asks no sink.
func (c *sampleFlags) draft(ctx context.Context, a *app, name string, withSource bool, borne ...string) (*checkedFile, error) {
	f, err := a.checkParts(ctx, name, func(p *config.Pipeline, s *config.Sink) bool {
		return withSource && s == nil && (c.Pipeline == "" || c.Pipeline == p.Name)
	})
	if err != nil {
		return nil, err
	}
	f.diags = slices.DeleteFunc(f.diags, func(d config.Diagnostic) bool { return !d.IsError() || slices.Contains(borne, d.Summary) })
	return f, f.report(a)
}

func (c *sampleFlags) pipeline(f *checkedFile) (*checkedPipeline, error) {
	var names []string
	for _, p := range f.pipelines {
		if names = append(names, p.Name); p.Name == c.Pipeline || c.Pipeline == "" && len(f.pipelines) == 1 {
			return p, nil
		}
	}
	return nil, usageError("name one of the pipelines of %s with --pipeline: %s", f.config.Filename, strings.Join(names, ", "))
}

func (c *sampleFlags) fromPipeline(ctx context.Context, a *app, f *checkedFile, p *checkedPipeline) (*sample.Sample, error) {
	if p.source == nil {
		return nil, errNoSource
	}
	if topics := p.source.caps.Topics; c.Topic != "" && len(topics) > 0 && !slices.Contains(topics, c.Topic) {
		return nil, usageError("pipeline %q reads no topic %q. %sAdd it to the source's settings first.", p.Name, c.Topic, f.config.Secrets.Hide(config.Guess(c.Topic, topics)))
	}
	return c.fromSource(ctx, a, f.config, p.source.name, p.source.settings)
}

func (c *sampleFlags) fromSource(ctx context.Context, a *app, file *config.Config, plugin string, settings sdk.Settings) (*sample.Sample, error) {
	l, err := a.newLauncher(a.pluginDir(file), a.quiet().newLogger(a.stderr, file.Secrets))
	if err != nil {
		return nil, &exitError{exitEnvironment, err}
	}
	onKill(l.kill)
	defer l.close()
	source, err := startDetached(ctx, l, plugin, settings)
	if err != nil {
		return nil, shown(codeOf(err), file.Secrets, "source "+plugin, err)
	}
	limits := sdk.DefaultLimits
	limits.OnlyTopic, limits.ConnectWithin = c.Topic, c.ConnectTimeout/2
	read := c.read
	if read == nil {
		read = sample.FromSource
	}
	s, err := read(ctx, source, sample.SourceOptions{Records: c.Records, Limits: limits, Patience: c.ConnectTimeout, Hide: file.Secrets.Hide})
	if ctx.Err() != nil {
		return nil, errInterrupted
	}
	if err == nil {
		s.Delimiter = sample.HeadlessDelimiter(source.Describe().Name, settings)
	}
	return s, shown(exitEnvironment, file.Secrets, "read from "+plugin, err)
}

// quiet leaves out what a plugin logs in the ordinary course of things.
func (a *app) quiet() *cli {
	return &cli{LogLevel: strings.Replace(a.LogLevel, "info", "warn", 1), LogFormat: a.LogFormat}
}

// startDetached starts a source so that reading it disturbs no pipeline.
func startDetached(ctx context.Context, l launcher, plugin string, settings sdk.Settings) (sdk.Source, error) {
	proc, err := l.ask(ctx, plugin)
	if err != nil {
		return nil, &exitError{exitEnvironment, err}
	}
	p := &checkedPlugin{name: plugin, process: proc, description: proc.Describe()}
	if p.settings, err = sample.Detach(p.description.Name, settings); err != nil {
		return nil, err
	}
	caps, diags := proc.Configure(p.settings)
	if i := slices.IndexFunc(diags, func(d sdk.Diagnostic) bool { return d.Severity == sdk.SeverityError }); i >= 0 {
		return nil, usageError("%s. %s", diags[i].Summary, diags[i].Detail)
	}
	if err := sample.Harmless(caps); err != nil {
		return nil, usageError("%w; save some records to a file, and use that", err)
	}
	return l.source(ctx, p)
}

// shown makes an error that may quote records or secrets fit for a terminal.
func shown(code int, secrets *config.Secrets, doing string, err error) error {
	if err == nil {
		return nil
	}
	return &exitError{code, errors.New(preview.Printable(secrets.Hide(fmt.Sprintf("%s: %v", doing, err))))}
}
