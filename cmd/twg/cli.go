package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/alecthomas/kong"

	"github.com/twg-io/twg/host/config"
)

// cli is the grammar of the command line.
type cli struct {
	PluginDir string `help:"Directory of plugin programs (default: plugin_dir of the file, else beside twg)." env:"TWG_PLUGIN_DIR" placeholder:"DIR"`
	LogLevel  string `help:"Minimum log level: debug, info, warn, error." enum:"debug,info,warn,error" default:"info"`
	LogFormat string `help:"Log format: text or json." enum:"text,json" default:"text"`

	Validate validateCmd `cmd:"" help:"Check pipeline files. No service is contacted and no record is read."`
	Plan     planCmd     `cmd:"" help:"Explain what a pipeline file guarantees, before anything runs."`
	Contract contractCmd `cmd:"" help:"Write contracts, which turn records into typed rows."`
	Preview  previewCmd  `cmd:"" help:"Show the first rows that a pipeline would write, and what it would refuse. Nothing is written."`
	Run      runCmd      `cmd:"" help:"Run the pipelines of a file."`
	Status   statusCmd   `cmd:"" help:"Show where each sink of a pipeline stands, as its primary-raw sink knows it."`
	Top      topCmd      `cmd:"" help:"Watch a running host."`
	Recover  recoverCmd  `cmd:"" help:"Rebuild what a secondary sink lacks from the primary-raw sink, now."`
	Refused  refusedCmd  `cmd:"" help:"Look at the records that typed sinks have refused, and retry them."`
	Audit    auditCmd    `cmd:"" help:"Show what was refused, by which rule, and how much of it was resolved."`
	Skip     skipCmd     `cmd:"" help:"Save one record to a file and go on without it, or send it again."`
	Reset    resetCmd    `cmd:"" help:"Start streams over, after showing what that repeats or deletes."`
	Raw      rawCmd      `cmd:"" help:"Maintain the primary-raw sink."`
	Lake     lakeCmd     `cmd:"" help:"Maintain a directory of Parquet files."`
	Dedup    dedupCmd    `cmd:"" help:"Look for duplicate records."`
	Fmt      fmtCmd      `cmd:"" help:"Format pipeline files."`
	Plugins  pluginsCmd  `cmd:"" help:"List or pin plugin programs."`
	Dev      devCmd      `cmd:"" help:"Services for trying twg out."`
	Version  versionCmd  `cmd:"" help:"Print the version."`
}

// app is what a command works with.
type app struct {
	*cli
	stdin          io.Reader
	stdout, stderr io.Writer
	newLauncher    launcherFunc
	newRecoverer   recovererFunc
	// offline is set by commands that convert no records, and so ask no schema
	// registry. The others wait for one up to connectTimeout.
	offline        bool
	connectTimeout time.Duration
	// loaded has the secrets of each file that was read.
	loaded []*config.Secrets
}

// hide replaces those secrets in text.
func (a *app) hide(text string) string {
	for _, secrets := range a.loaded {
		text = secrets.Hide(text)
	}
	return text
}

// Main runs the command line and returns the exit code.
func Main(args []string, stdin io.Reader, stdout, stderr io.Writer, plugins launcherFunc, recovery recovererFunc) int {
	var c cli
	exited := -1
	parser, err := kong.New(&c, kong.Name("twg"),
		kong.Description("twg moves records from a source to durable sinks and commits a position only once its records are durable."),
		kong.Writers(stdout, stderr), kong.Exit(func(code int) { exited = code }),
		kong.ConfigureHelp(kong.HelpOptions{Compact: true}))
	if err != nil {
		fmt.Fprintln(stderr, "twg:", err)
		return exitRuntime
	}
	cmd, err := parser.Parse(longFlags(args))
	if exited >= 0 { // --help
		return exited
	}
	if err != nil {
		fmt.Fprintf(stderr, "twg: %v\nRun \"twg --help\" to see the commands.\n", err)
		return exitUsage
	}
	ctx, sig := watchSignals(context.Background())
	defer sig.stop()
	stdout = guardOutput(output{w: stdout, stop: sig.cancel})
	stderr = guardOutput(output{w: stderr, stop: sig.cancel, lossy: true})
	cmd.BindTo(ctx, (*context.Context)(nil))
	a := &app{cli: &c, stdin: stdin, stdout: stdout, stderr: stderr, newLauncher: plugins, newRecoverer: recovery}
	return a.exitCode(cmd.Run(a))
}

// longFlags lets a long flag be written with one dash, as Go programs do.
func longFlags(args []string) []string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = a
		if a == "--" {
			copy(out[i:], args[i:])
			return out
		}
		if len(a) > 2 && a[0] == '-' && a[1] != '-' && strings.Trim(a[1:2], "abcdefghijklmnopqrstuvwxyz") == "" {
			out[i] = "-" + a
		}
	}
	return out
}

const (
	exitOK          = 0
	exitRuntime     = 1
	exitUsage       = 2 // usage or configuration
	exitEnvironment = 3 // missing plugin, unreachable service
	exitStuck       = 4 // nothing moved any more, for stuck_exit
)

// exitError is an error that has an exit code of its own. A nil err means
// that everything has been said.
type exitError struct {
	code int
	err  error
}

func (e *exitError) Error() string {
	if e.err == nil {
		return fmt.Sprintf("exit code %d", e.code)
	}
	return e.err.Error()
}

func (e *exitError) Unwrap() error { return e.err }

func usageError(format string, args ...any) error {
	return &exitError{exitUsage, fmt.Errorf(format, args...)}
}

func (a *app) exitCode(err error) int {
	if e, ok := errors.AsType[*exitError](err); err != nil && (!ok || e.err != nil) {
		fmt.Fprintln(a.stderr, "twg:", printableLines(a.hide(err.Error())))
	}
	return codeOf(err)
}

func codeOf(err error) int {
	if err == nil {
		return exitOK
	}
	if e, ok := errors.AsType[*exitError](err); ok {
		return e.code
	}
	return exitRuntime
}
