package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/host/config"
	"github.com/twg-io/twg/host/contract/sample"
	"github.com/twg-io/twg/host/dedup"
	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

type dedupCmd struct {
	Measure dedupMeasureCmd `cmd:"" help:"Count the records that repeat an earlier one. Nothing is dropped or committed."`
}

type dedupMeasureCmd struct {
	By             string        `help:"What to compare: key (with the event time) or value." enum:"key,value" default:"key"`
	Key            []string      `help:"JSON pointers of the key's fields (default: the record's key)." placeholder:"POINTER"`
	Time           string        `help:"JSON pointer of the event time (default: the record's timestamp)." placeholder:"POINTER"`
	Window         time.Duration `help:"How long after its first copy a record counts as a repeat." default:"1h"`
	MemoryMiB      uint16        `name:"memory-mib" help:"Memory for the window, at 40 bytes a record." default:"256"`
	Records        int64         `help:"Read at most this many records." default:"25000000"`
	Pipeline       string        `help:"The pipeline, if the file has several." placeholder:"NAME"`
	Topic          string        `help:"Read only this topic." placeholder:"NAME"`
	ConnectTimeout time.Duration `help:"Give up if the source has not answered for this long; 0: never." default:"30s"`
	JSON           bool          `help:"Print the result as JSON."`
	File           string        `arg:"" help:"Pipeline file; - reads standard input. It needs no sink."`
}

func (c *dedupMeasureCmd) Run(ctx context.Context, a *app) error {
	if err := c.check(); err != nil {
		return err
	}
	scratch, err := os.CreateTemp("", "twg-dedup-")
	if err != nil {
		return &exitError{exitEnvironment, fmt.Errorf("%w; set TMPDIR to a writable directory", err)}
	}
	defer scratch.Close()
	os.Remove(scratch.Name()) // at once, so that a kill leaves nothing behind
	meter := dedup.NewMeter(dedup.Identity{ByValue: c.By == "value", Key: c.Key, Time: c.Time}, scratch)
	read, err := c.read(ctx, a, meter)
	if err != nil {
		return err
	}
	report, err := meter.Finish(ctx, c.Window, int64(c.MemoryMiB)<<20)
	if ctx.Err() != nil {
		return errInterrupted
	} else if err != nil {
		return &exitError{exitEnvironment, err}
	}
	return c.print(a, dedupReport{c.By, report, append(c.caveats(report), read.Notes...)})
}

func (c *dedupMeasureCmd) check() error {
	noPointer := func(s string) bool { return !strings.HasPrefix(s, "/") }
	switch {
	case isDataFile(c.File):
		return usageError("dedup measure takes a pipeline file; for a data file, write one with a file-source")
	case c.Window < time.Millisecond || c.MemoryMiB == 0 || c.Records < 1:
		return usageError("--window must be at least 1ms, and --memory-mib and --records at least 1")
	case c.By == "value" && (len(c.Key) > 0 || c.Time != ""):
		return usageError("--by value compares whole values; leave out --key and --time")
	case slices.ContainsFunc(c.Key, noPointer) || c.Time != "" && noPointer(c.Time):
		return usageError("--key and --time take JSON pointers, like /order/id")
	}
	return nil
}

func (c *dedupMeasureCmd) read(ctx context.Context, a *app, meter *dedup.Meter) (*sample.Sample, error) {
	flags := sampleFlags{Pipeline: c.Pipeline, Topic: c.Topic, ConnectTimeout: c.ConnectTimeout, read: c.scanInto(meter)}
	a.offline = true
	f, err := flags.draft(ctx, a, c.File, true, config.NoSink)
	if err != nil {
		return nil, err
	}
	p, err := flags.pipeline(f)
	if err != nil {
		return nil, err
	}
	return flags.fromPipeline(ctx, a, f, p)
}

var errEnoughRecords = errors.New("enough records")

func (c *dedupMeasureCmd) scanInto(meter *dedup.Meter) sourceReader {
	return func(ctx context.Context, source sdk.Source, o sample.SourceOptions) (*sample.Sample, error) {
		notes, err := sample.Scan(ctx, source, o, c.visitor(meter))
		meter.Rename(o.Hide)
		if errors.Is(err, errEnoughRecords) {
			notes, err = append(notes, "Reading stopped early, so partitions may be covered unevenly. Raise --records."), nil
		}
		return &sample.Sample{Notes: notes}, err
	}
}

func (c *dedupMeasureCmd) visitor(meter *dedup.Meter) sample.Visitor {
	var ids recordid.Hasher
	left := c.Records
	return func(s sdk.Stream, r *frame.Record) error {
		if left--; left < 0 {
			return errEnoughRecords
		}
		id, err := ids.ID(s, r.Position, r.Value)
		if err != nil {
			return err
		}
		return meter.Add(s.Topic, id, r)
	}
}
