package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/lanes"
	"github.com/twg-io/twg/plugins/parquet/repair"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
)

type lakeCmd struct {
	Merge  lakeMergeCmd  `cmd:"" help:"Merge small files into large ones."`
	Repair lakeRepairCmd `cmd:"" help:"Make the files of an earlier twg readable for Spark and every other reader."`
}

// openLake refuses the folder of a raw directory's bookkeeping, whose files would be called damaged.
func (a *app) openLake(path string) (disk.Dir, error) {
	if isBookkeeping(path) {
		return nil, usageError("%s has a sink's bookkeeping: name the directory above it", path)
	}
	dir, err := disk.Default(path, false)
	if err != nil {
		return nil, usageError("%w; name the dir of a parquet sink", err)
	}
	warnOfSudo(a.newLogger(a.stderr, nil), os.Geteuid(), path)
	return dir, nil
}

func isBookkeeping(path string) bool {
	abs, _ := filepath.Abs(path)
	beside, _ := fs.Glob(os.DirFS(filepath.Dir(abs)), "[0-9]*.parquet")
	return filepath.Base(abs) == lanes.Dir && len(beside) > 0
}

type lakeRepairCmd struct {
	Dir    string `arg:"" help:"The dir of a parquet sink. A host may be writing to it."`
	DryRun bool   `help:"Replace nothing, and say how many files need it."`
	JSON   bool   `help:"Print JSON."`
}

func (c *lakeRepairCmd) Run(ctx context.Context, a *app) error {
	dir, err := a.openLake(c.Dir)
	if err != nil {
		return err
	}
	defer dir.Close()
	report, err := repair.Run(ctx, dir, repair.Options{DryRun: c.DryRun, Progress: fileProgress(a.stderr)})
	switch {
	case errors.Is(err, repair.ErrNoLog), errors.Is(err, tablelog.ErrNotRoot):
		return usageError("repair %s: %w", c.Dir, err)
	case ctx.Err() != nil:
		return errInterrupted
	case err != nil:
		return fmt.Errorf("repair %s: %w; what was repaired stays so, and the same command goes on from there", c.Dir, err)
	case c.JSON:
		err = writeJSON(a, report)
	default:
		c.print(a.stdout, report)
	}
	return errors.Join(err, leftUnrepaired(report))
}

func (c *lakeRepairCmd) print(w io.Writer, r repair.Report) {
	done, also := "repaired", ""
	if c.DryRun {
		done = "would repair"
	}
	if r.Lanes {
		also = ", and those in _twg"
	}
	fmt.Fprintf(w, "%s: %s %d of %d files%s\n", c.Dir, done, r.Repaired, r.Files, also)
}

func leftUnrepaired(r repair.Report) (err error) {
	for _, why := range r.Damaged {
		err = errors.Join(err, errors.New("not repaired: "+why))
	}
	if r.OldWriter {
		err = errors.Join(err, errors.New("an earlier twg is still adding old files: upgrade it, then run this again"))
	}
	return err
}

// fileProgress prints a line every few seconds.
func fileProgress(w io.Writer) func(done, total int) {
	last := time.Now()
	return func(done, total int) {
		if time.Since(last) >= 5*time.Second {
			fmt.Fprintf(w, "%d of %d files\n", done, total)
			last = time.Now()
		}
	}
}
