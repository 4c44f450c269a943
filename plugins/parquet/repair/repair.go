// Package repair makes a directory that an earlier twg wrote readable for every
// Parquet reader.
package repair

import (
	"context"
	"errors"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/lanes"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
)

// ErrNoLog says that a directory is not one of the Parquet sink's.
var ErrNoLog = errors.New("it has no files of twg's parquet sink, which are named like " + dirlog.FileName(1))

// Options of a Run.
type Options struct {
	// DryRun only counts.
	DryRun bool
	// Progress, if set, is called after each file.
	Progress func(done, total int)
}

// Report is what a Run did, or in a dry run would do.
type Report struct {
	Files    int `json:"files"`
	Repaired int `json:"repaired"`
	// Lanes: the files in _twg were converted.
	Lanes bool `json:"lanes"`
	// Damaged says what is wrong with each file that was left as it is.
	Damaged []string `json:"damaged,omitempty"`
	// OldWriter: an earlier twg added files meanwhile.
	OldWriter bool `json:"old_writer"`
}

// Run repairs dir beside whoever writes, reads or prunes it. It may be
// interrupted at any moment, and run again.
func Run(ctx context.Context, dir disk.Dir, opt Options) (Report, error) {
	r := run{Options: opt, dir: dir}
	typed, err := tablelog.IsTyped(dir)
	if err != nil {
		return r.Report, err
	}
	steps := []func(context.Context) error{r.repairFiles, r.lookForOldWriter, r.convertLanes}
	if typed {
		steps = []func(context.Context) error{r.repairTables}
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return r.Report, err
		}
	}
	return r.Report, nil
}

type run struct {
	Options
	Report
	dir    disk.Dir
	newest uint64 // when the run began
}

// open reads the log anew: a prune may have overtaken what was read before.
func (r *run) open(ctx context.Context) (*dirlog.Log, []uint64, error) {
	log, err := dirlog.Open(ctx, r.dir)
	if err != nil {
		return nil, nil, err
	}
	commits, err := log.Commits(ctx)
	if err == nil && len(commits) == 0 {
		err = ErrNoLog
	}
	return log, commits, err
}

// repairFiles takes the oldest file last. Readers take their column types from
// it, and Needed its answer.
func (r *run) repairFiles(ctx context.Context) error {
	log, commits, err := r.open(ctx)
	if err != nil {
		return err
	}
	r.Files, r.newest = len(commits), commits[len(commits)-1]
	for i, n := range slices.Backward(commits) {
		if err := errors.Join(r.repairFile(log, n), ctx.Err()); err != nil {
			return err
		}
		r.progress(r.Files - i)
	}
	return nil
}

func (r *run) progress(done int) {
	if r.Progress != nil {
		r.Progress(done, r.Files)
	}
}

func (r *run) repairFile(log *dirlog.Log, n uint64) error {
	do := log.Repair
	if r.DryRun {
		do = log.NeedsRepair
	}
	return r.count(do(n))
}

func (r *run) count(old bool, err error) error {
	if old {
		r.Repaired++
	}
	if sdk.KindOf(err) == sdk.KindFatal {
		r.Damaged = append(r.Damaged, err.Error())
		return nil
	}
	return err
}

func (r *run) lookForOldWriter(ctx context.Context) error {
	log, commits, err := r.open(ctx)
	if err != nil {
		return err
	}
	at, _ := slices.BinarySearch(commits, r.newest+1)
	r.OldWriter, err = anyOld(log, commits[at:])
	return err
}

// convertLanes spares an old writer, which could not go on afterwards.
func (r *run) convertLanes(ctx context.Context) error {
	old, err := HasOldLanes(r.dir)
	if err != nil || !old || r.OldWriter {
		return err
	}
	if !r.DryRun {
		store := lanes.New(func() (disk.Dir, error) { return r.dir.Sub(lanes.Dir) })
		defer store.Close()
		err = store.Convert(ctx)
	}
	r.Lanes = err == nil
	return err
}
