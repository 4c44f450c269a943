package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/merge"
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/repair"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
)

type lakeMergeCmd struct {
	Dir          string `arg:"" help:"The dir of a parquet sink, raw or typed. A host may be writing to it."`
	MaxFileBytes string `default:"128MiB" placeholder:"SIZE" help:"Largest merged file, by its rows before compression (default: ${default})."`
	MaxFileRows  int64  `default:"500000" help:"Most rows in a merged file."`
	Compression  string `default:"zstd" enum:"zstd,snappy,none" help:"Compression of merged files: zstd, snappy or none."`
	DryRun       bool   `help:"Merge nothing, and say how many files would be."`
	JSON         bool   `help:"Print JSON."`
}

func (c *lakeMergeCmd) Run(ctx context.Context, a *app) error {
	opt, err := c.options(a)
	if err != nil {
		return usageError("%w", err)
	}
	root, err := a.openLake(c.Dir)
	if err != nil {
		return err
	}
	defer root.Close()
	report, err := mergeInTurn(ctx, a, root, opt)
	switch {
	case errors.Is(err, repair.ErrNoLog), errors.Is(err, tablelog.ErrNotRoot):
		return usageError("merge %s: %w", c.Dir, err)
	case ctx.Err() != nil:
		return errInterrupted
	case err != nil:
		return fmt.Errorf("merge %s: %w", c.Dir, err)
	case c.JSON:
		return writeJSON(a, report)
	}
	fmt.Fprintf(a.stdout, "%s: %s\n", c.Dir, c.summary(report))
	return nil
}

func (c *lakeMergeCmd) options(a *app) (opt merge.Options, _ error) {
	size, err := sdk.ParseByteSize(c.MaxFileBytes)
	if err != nil {
		return opt, fmt.Errorf("--max-file-bytes: %w", err)
	}
	if size < 1 || c.MaxFileRows < 1 {
		return opt, errors.New("--max-file-bytes and --max-file-rows must be above 0")
	}
	codec, err := pages.NewCodec(c.Compression, 1)
	return merge.Options{Options: rawfile.Options{Codec: codec, RowGroupRows: 100_000},
		MaxRows: c.MaxFileRows, MaxBytes: int64(size), DryRun: c.DryRun, Progress: fileProgress(a.stderr)}, err
}

func mergeInTurn(ctx context.Context, a *app, root disk.Dir, opt merge.Options) (merge.Report, error) {
	dir, err := merge.Open(ctx, root)
	if err != nil {
		return merge.Report{}, err
	}
	return dir.MergeInTurn(ctx, opt, func(why error) { fmt.Fprintf(a.stderr, "waiting: %v\n", why) })
}

func (c *lakeMergeCmd) summary(r merge.Report) string {
	merged, renamed := "merged", "renamed"
	if c.DryRun {
		merged, renamed = "would merge", "would rename"
	}
	text := "nothing to merge"
	if r.Written > 0 {
		text = fmt.Sprintf("%s %d files with %d rows into %d", merged, r.Merged, r.Rows, r.Written)
	}
	if r.Renamed > 0 {
		text += fmt.Sprintf("; %s %d", renamed, r.Renamed)
	}
	if r.Healed > 0 {
		text += fmt.Sprintf("; removed %d that an interrupted merge had left", r.Healed)
	}
	return text
}
