package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract"
	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/contract/spec"
)

type previewCmd struct {
	Rows   uint16 `help:"Show this many rows of each table." default:"5"`
	Sample string `help:"Take the records from this JSON or CSV file instead of the source." placeholder:"DATA"`
	Mode   string `help:"append or upsert (default: upsert if a sink of the pipeline does)." enum:",append,upsert" default:""`
	sampleFlags
	File string `arg:"" help:"Pipeline file; - reads standard input. With --sample, a contract is enough."`
}

func (c *previewCmd) Run(ctx context.Context, a *app) error {
	if err := c.check(); err != nil {
		return err
	}
	a.connectTimeout = c.ConnectTimeout
	f, p, err := c.load(ctx, a)
	if err != nil {
		return err
	}
	s, err := c.records(ctx, a, f, p)
	if err != nil {
		return err
	}
	report, err := preview.Make(ctx, p.contracts.Set, s, preview.Options{Mode: c.mode(p), Rows: int(c.Rows), Fetch: fetchSchemas(a, f, p)})
	if err != nil {
		return err
	}
	return c.print(a, report)
}

func (c *previewCmd) load(ctx context.Context, a *app) (*checkedFile, *checkedPipeline, error) {
	if isDataFile(c.File) {
		return nil, nil, usageError("preview takes a pipeline file. For a data file: twg contract infer DATA > contract.hcl, then twg preview --sample DATA contract.hcl")
	}
	f, err := c.draft(ctx, a, c.File, c.Sample == "", config.NoSink, config.NoPipeline)
	if err != nil {
		return nil, nil, err
	}
	p, err := c.withContracts(f)
	if err != nil {
		return nil, nil, err
	}
	if err := f.loadOnline(ctx, a, p); err != nil {
		return nil, nil, err
	}
	return f, p, f.report(a)
}

func isDataFile(name string) bool {
	return slices.Contains([]string{".json", ".ndjson", ".jsonl", ".geojson", ".csv", ".tsv", ".gz"}, strings.ToLower(filepath.Ext(name)))
}

func (c *previewCmd) withContracts(f *checkedFile) (*checkedPipeline, error) {
	switch {
	case len(f.config.Contracts) == 0:
		return nil, usageError("%s has no contract; twg contract infer prints a first one", c.File)
	case len(f.pipelines) == 0 && c.Sample == "":
		return nil, usageError("%s has no pipeline to read from; name a file of records with --sample", c.File)
	case len(f.pipelines) == 0:
		return allContracts(f.config), nil
	}
	p, err := c.pipeline(f)
	if err == nil && len(p.Contracts) == 0 {
		return nil, usageError("pipeline %q uses no contract; write contract = %q in it", p.Name, f.config.Contracts[0].Name)
	}
	return p, err
}

// allContracts stands in for the pipeline of a file that has none yet.
func allContracts(file *config.Config) *checkedPipeline {
	p := &config.Pipeline{}
	for _, c := range file.Contracts {
		p.Contracts, p.Routes.Default = append(p.Contracts, c.Contract), append(p.Routes.Default, c.Name)
	}
	return &checkedPipeline{Pipeline: p}
}

func (c *previewCmd) records(ctx context.Context, a *app, f *checkedFile, p *checkedPipeline) (*sample.Sample, error) {
	if c.Sample == "" {
		return c.fromPipeline(ctx, a, f, p)
	}
	topics := slices.Sorted(maps.Keys(p.routes().Topics))
	if c.Topic == "" && len(topics) > 1 && len(p.Contracts) > 1 {
		return nil, usageError("say with --topic whose records %s holds: %s", c.Sample, f.config.Secrets.Hide(strings.Join(topics, ", ")))
	}
	if c.Format == "" && !slices.ContainsFunc(p.Contracts, func(c spec.Contract) bool { return !c.Format.Primitive() }) {
		c.Format = string(spec.String)
	}
	return c.fromFile(a, c.Sample, cmp.Or(c.Topic, cmp.Or(topics...), "sample"))
}

// mode reads the sinks' settings itself, so that a preview needs neither their plugins nor their secrets.
func (c *previewCmd) mode(p *checkedPipeline) contract.Mode {
	upserts := func(s *config.Sink) bool { return slices.Contains(s.Settings.Texts("mode"), "upsert") }
	if c.Mode == "upsert" || c.Mode == "" && slices.ContainsFunc(p.Sinks, upserts) {
		return contract.Upsert
	}
	return contract.Append
}

func fetchSchemas(a *app, f *checkedFile, p *checkedPipeline) func(context.Context, error) error {
	return func(ctx context.Context, pending error) error {
		always := func(error) bool { return true }
		return a.awaitRegistry(ctx, f.config.Secrets, always, func(ctx context.Context) error { return p.contracts.Fetch(ctx, pending) })
	}
}

func (c *previewCmd) print(a *app, report *preview.Report) error {
	if c.JSON {
		return writeJSON(a, report)
	}
	width := 100
	if s := newScreen(a.stdout); s.terminal {
		width = cmp.Or(s.width(), screenWidth)
	}
	_, err := fmt.Fprint(a.stdout, report.Text(width))
	return err
}
