package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/preview"
	"github.com/twg-io/twg/host/pipeline"
)

// interventionFlags are those of the commands that change where a stream stands.
type interventionFlags struct {
	Pipeline       string        `help:"The pipeline, if the file has several." placeholder:"NAME"`
	Yes            bool          `help:"Do not ask."`
	ConnectTimeout time.Duration `help:"Give up if the source or the sink has not answered for this long; 0: never." default:"1m"`
	File           string        `arg:"" help:"Pipeline file; - reads standard input."`

	mayBeFirst bool // see lakeGuard
}

// intervention is one pipeline with its gating sink, and perhaps its source.
type intervention struct {
	*storeFile
	p   *checkedPipeline
	cfg pipeline.Config
	yes bool
}

// intervene starts the plugins, which contact nobody yet, and calls do.
func (c *interventionFlags) intervene(ctx context.Context, a *app, also parts, do func(*intervention) error) error {
	flags := storeFlags{Pipeline: c.Pipeline, ConnectTimeout: c.ConnectTimeout, File: c.File, mayBeFirst: c.mayBeFirst}
	f, err := flags.openStores(ctx, a, also)
	if err != nil {
		return err
	}
	defer f.close()
	if len(f.pipelines) != 1 {
		return usageError("%s has several pipelines: name one with --pipeline", c.File)
	}
	in := &intervention{storeFile: f, p: f.pipelines[0], cfg: pipelineConfig(f.pipelines[0]), yes: c.Yes}
	in.cfg.Logger, in.cfg.Limits.ConnectWithin, in.cfg.CommandArgs = f.log, c.ConnectTimeout/2, a.commandArgs(f.config, in.p, c.File)
	if err := in.launch(ctx); err != nil {
		return err
	}
	sinks := in.p.openTables(anyShare, f.log)
	defer sinks.close()
	sinks.attach(&in.cfg)
	return do(in)
}

func theSource(p *config.Pipeline, s *config.Sink) bool { return s == nil && everyPart(p, s) }

func (in *intervention) launch(ctx context.Context) (err error) {
	gate, source := in.p.gate().plugin, in.p.source
	if in.cfg.Sink, err = in.launcher.sink(ctx, gate); err != nil {
		return cannotRun(in.p, gate, err)
	}
	if source == nil {
		return nil
	}
	in.cfg.SourceCaps = source.caps
	if in.cfg.Source, err = in.launcher.source(ctx, source); err != nil {
		return cannotRun(in.p, source, err)
	}
	return nil
}

var errNoSource = usageError(`a pipeline with role = "recovery" has no source; use the file of a host that ingests`)

func (in *intervention) say(format string, args ...any) {
	fmt.Fprintln(in.app.stdout, preview.Printable(in.app.hide(fmt.Sprintf(format, args...))))
}

// confirm asks whether to go on with what has been said.
func (in *intervention) confirm(ctx context.Context) error {
	if in.yes {
		return nil
	}
	fmt.Fprint(in.app.stderr, "Go on? [y/N] ")
	answer := make(chan string, 1)
	go func() { // a read cannot be canceled: after a signal it ends with the process
		line, _ := bufio.NewReader(io.LimitReader(in.app.stdin, 1<<10)).ReadString('\n')
		answer <- line
	}()
	select {
	case line := <-answer:
		return agreed(line)
	case <-ctx.Done():
		return errInterrupted
	}
}

func agreed(line string) error {
	switch word := strings.ToLower(strings.TrimSpace(line)); {
	case word == "y" || word == "yes":
		return nil
	case line == "":
		return usageError("nobody answered, so nothing was changed; add --yes to go on without being asked")
	}
	return errors.New("nothing was changed")
}

// commandArgs select the pipeline in a command that a message suggests.
func (a *app) commandArgs(c *config.Config, p *checkedPipeline, file string) (args []string) {
	if a.PluginDir != "" {
		args = append(args, "--plugin-dir="+a.PluginDir)
	}
	if len(c.Pipelines) > 1 {
		args = append(args, "--pipeline="+p.Name)
	}
	return append(args, file)
}
