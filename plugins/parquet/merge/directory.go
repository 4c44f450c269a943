// Package merge joins the small files of a raw or typed directory, beside whoever
// writes, replays, prunes or repairs it.
//
// A merged file is named by the range of commits that it replaces, and that name is the
// whole transaction: once it is there, anybody may remove the files within the range.
package merge

import (
	"context"
	"errors"
	"io"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/repair"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
)

// Directory is an open directory of the sink.
type Directory struct {
	Log *dirlog.Log
	// Tables is nil in a raw directory.
	Tables *tablelog.Log
}

// Open opens a directory of either kind. root stays the caller's.
func Open(ctx context.Context, root disk.Dir) (d Directory, _ error) {
	switch typed, raw, err := tablelog.Holds(root); {
	case err != nil:
		return d, err
	case !typed && !raw:
		return d, repair.ErrNoLog
	case typed:
		return OpenTyped(ctx, root)
	}
	return OpenRaw(ctx, root)
}

// OpenRaw opens a directory that is raw or empty.
func OpenRaw(ctx context.Context, root disk.Dir) (Directory, error) {
	log, err := dirlog.Open(ctx, root)
	if err == nil {
		err = log.CheckMerged(ctx)
	}
	if err != nil {
		return Directory{}, err
	}
	return Directory{Log: log}, nil
}

// OpenTyped opens a directory that is typed or empty.
func OpenTyped(ctx context.Context, root disk.Dir) (Directory, error) {
	tables, err := tablelog.Open(ctx, root)
	if err != nil {
		return Directory{}, err
	}
	return Directory{tables.Commits, tables}, nil
}

// folder is files that may be merged with each other.
type folder struct {
	parts.Folder
	join joiner
}

func (d Directory) folders() (out []folder, _ error) {
	if d.Tables == nil {
		return []folder{{d.Log.Folder(), joinRaw}}, nil
	}
	for _, name := range d.Tables.Folders() {
		f, err := d.Tables.Folder(name)
		if err != nil {
			return nil, err
		}
		if name == tablelog.Refused {
			out = append(out, folder{f, joinRefused})
		} else {
			out = append(out, folder{f, joinTable(d.Tables.Table(name).Columns)})
		}
	}
	return out, nil
}

func (d Directory) tryLock() (io.Closer, error) {
	if d.Tables != nil {
		return parts.TryLock(d.Log.Dir())
	}
	return d.Log.TryLock()
}

// Heal finishes what dead processes have left, and counts the files it removed whose rows
// were there twice. It needs no lock.
func (d Directory) Heal(ctx context.Context) (removed int, err error) {
	if d.Tables != nil {
		if err := d.Tables.Sweep(ctx); err != nil {
			return 0, err
		}
	}
	folders, err := d.folders()
	for _, f := range folders {
		n, failed := d.healFolder(ctx, f)
		if removed += n; !errors.Is(failed, parts.ErrGone) { // a live merge has gone further
			err = errors.Join(err, failed)
		}
	}
	return removed, err
}

func (d Directory) healFolder(ctx context.Context, f folder) (int, error) {
	if d.Tables == nil {
		return d.Log.Heal(ctx)
	}
	return f.Heal(nil)
}

// MergedUpTo is the newest commit that a merged file has.
func (d Directory) MergedUpTo() (n uint64, _ error) {
	folders, err := d.folders()
	for _, f := range folders {
		listing, failed := f.List()
		err = errors.Join(err, failed)
		for _, p := range listing.Live {
			if p.Merged {
				n = max(n, p.Last)
			}
		}
	}
	return n, err
}
