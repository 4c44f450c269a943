package merge

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/repair"
)

// Options of a Merge.
type Options struct {
	rawfile.Options
	// MaxRows and MaxBytes, before compression, bound a merged file. A file is small below a
	// quarter of both.
	MaxRows, MaxBytes int64
	// Thrifty is for merging often: a file is written again only for as much new as it has.
	Thrifty bool
	// DryRun only counts.
	DryRun bool
	// Progress, if set, is called after each merged file.
	Progress func(done, total int)
}

// Report is what a Merge did, or in a dry run would do.
type Report struct {
	// Merged files became Written ones, which have so many Rows.
	Merged  int   `json:"merged"`
	Written int   `json:"written"`
	Rows    int64 `json:"rows"`
	// Renamed are files of a raw directory that only gave up their numbers.
	Renamed int `json:"renamed"`
	// Healed are files that an interrupted merge had left.
	Healed int `json:"healed"`
}

// Merge may be interrupted at any moment, and run again. It returns parts.ErrBusy while
// another merge or a prune is at work.
func (d Directory) Merge(ctx context.Context, opt Options) (Report, error) {
	lock, err := d.tryLock()
	if err != nil {
		return Report{}, err
	}
	defer lock.Close()
	r := &run{Directory: d, Options: opt}
	err = r.all(ctx)
	return r.Report, err
}

// MergeInTurn is Merge that waits for others, and says so first.
func (d Directory) MergeInTurn(ctx context.Context, opt Options, waiting func(why error)) (Report, error) {
	if report, err := d.Merge(ctx, opt); !errors.Is(err, parts.ErrBusy) {
		return report, err
	}
	waiting(parts.ErrBusy)
	return parts.WhenFree(ctx, func() (Report, error) { return d.Merge(ctx, opt) })
}

type run struct {
	Directory
	Options
	Report
	// last is the newest commit whose files may be merged.
	last uint64
}

func (r *run) raw() bool { return r.Tables == nil }

func (r *run) all(ctx context.Context) (err error) {
	if !r.DryRun {
		if r.Healed, err = r.Heal(ctx); err != nil {
			return err
		}
	}
	// Settle's fsync keeps a staged name from coming back after its file was merged.
	links := r.Log.Links()
	if err := links.Settle(ctx, func() error { r.last = links.Next() - 1; return nil }); err != nil {
		return err
	}
	folders, err := r.folders() // after that, so that a table has all columns of its files
	for _, f := range folders {
		err = errors.Join(err, r.mergeFolder(ctx, f))
	}
	return err
}

func (r *run) mergeFolder(ctx context.Context, f folder) error {
	groups, err := r.plan(ctx, f)
	if err != nil || len(groups) == 0 {
		return err
	}
	if r.raw() {
		if err := r.freeNumbers(ctx); err != nil {
			return err
		}
	}
	return r.mergeGroups(ctx, f, groups)
}

// freeNumbers commits a checkpoint, so that the log no longer needs the files before it.
func (r *run) freeNumbers(ctx context.Context) error {
	old, err := repair.HasOldLanes(r.Log.Dir())
	if old {
		return fmt.Errorf("an earlier twg may still rebuild secondaries from this directory, and would not find merged files: upgrade every host that uses it, then run twg lake repair %s", r.Log.Path())
	}
	if err != nil || r.DryRun {
		return err
	}
	return r.Log.Links().AppendCheckpoint(ctx)
}

// mergeGroups goes in ascending order and stops at an error: see plan.
func (r *run) mergeGroups(ctx context.Context, f folder, groups []group) error {
	done, total := 0, len(slices.Concat(groups...))
	for _, g := range groups {
		if err := cmp.Or(r.mergeGroup(ctx, f, g), ctx.Err()); err != nil {
			return err
		}
		if done += len(g); r.Progress != nil {
			r.Progress(done, total)
		}
	}
	return nil
}

func (r *run) mergeGroup(ctx context.Context, f folder, g group) error {
	if filled := g.filled(); len(filled) == 1 {
		if old, err := r.needsRepair(filled[0].Part); err != nil {
			return err
		} else if !old {
			return r.rename(f, g, filled[0].Part)
		}
	}
	return r.rewrite(ctx, f, g)
}

// needsRepair: such a file is written anew, because a repair looks only at numbered ones.
func (r *run) needsRepair(p parts.Part) (bool, error) {
	if p.Merged {
		return false, nil
	}
	return r.Log.NeedsRepair(p.Last)
}
