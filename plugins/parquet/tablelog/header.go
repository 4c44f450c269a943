package tablelog

import (
	"context"
	"errors"
	"io/fs"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/tablefile"
	"github.com/twg-io/twg/sdk"
)

// Header is a table's first file. It has all columns and no rows, so that readers find
// the columns of an empty table, and the newest of any. Commit 1 never has files.
var Header = parts.Of(1)

// Holds reports what a directory is; neither if it is empty.
func Holds(root disk.Dir) (typed, raw bool, err error) {
	folder := tableIn(root)
	for range 10 {
		var listing parts.Listing
		if listing, err = folder.List(); err != nil || len(listing.Live) == 0 {
			return false, false, err
		}
		var f *footer.Footer
		if f, err = folder.Footer(listing.Live[0]); err == nil {
			return f.Typed != nil, f.Typed == nil, nil
		}
		if !errors.Is(err, parts.ErrGone) {
			break
		}
	}
	return false, false, err
}

// IsTyped reports whether root is a typed directory, and leaves the damage in a raw one to its log.
func IsTyped(root disk.Dir) (bool, error) {
	typed, _, err := Holds(root)
	if hasLog, _ := root.Exists(logDir); hasLog {
		return typed, err
	}
	return typed, nil
}

// ErrNotRoot says that a directory is the folder of one table.
var ErrNotRoot = errors.New("it is one table of a typed directory: name the directory above it")

// checkRoot returns ErrNotRoot for a table's folder.
func checkRoot(dir disk.Dir) error {
	f, err := tableIn(dir).Footer(Header)
	if err == nil && f.Typed != nil && len(f.Typed.Tables) == 1 && f.Typed.Tables[0].Name != Root {
		return sdk.Errorf(sdk.KindFatal, "", "%w", ErrNotRoot)
	}
	if errors.Is(err, parts.ErrGone) {
		return nil
	}
	return err
}

// claim makes an empty directory typed. The header has the name of a raw log's first
// commit, so of two sinks that begin at once only one gets the directory.
func claim(root disk.Dir) error {
	typed, raw, err := Holds(root)
	switch {
	case err != nil:
		return err
	case typed:
		return checkRoot(root)
	case raw:
		return errRaw
	}
	if err := linklog.Probe(root); err != nil {
		return err
	}
	if err := writeHeader(tableIn(root), footer.Table{}, (*linklog.Temp).Link); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return claim(root)
}

var errRaw = sdk.Errorf(sdk.KindFatal, "", "it holds raw records, and %w: choose another dir, or leave mode out", linklog.ErrForeign)

// updateHeader looks again after writing: another process may have declared more
// columns, and written its header first.
func (l *Log) updateHeader(ctx context.Context, name string) error {
	folder, err := l.Folder(name)
	for err == nil || errors.Is(err, fs.ErrExist) {
		if _, err = l.Commits.Newest(ctx); err != nil {
			break
		}
		want := l.Table(name)
		var have *footer.Footer
		switch have, err = folder.Footer(Header); {
		case errors.Is(err, parts.ErrGone):
			err = writeHeader(folder, want, (*linklog.Temp).Link)
		case err != nil:
		case have.Typed == nil || len(have.Typed.Tables) != 1:
			return errStranger(folder, Header)
		case slices.EqualFunc(have.Typed.Tables[0].Columns, want.Columns, func(a, b sdk.Column) bool { return checkColumn(a, b) == nil }):
			return nil
		default:
			err = writeHeader(folder, want, (*linklog.Temp).Replace)
		}
	}
	return err
}

func writeHeader(folder parts.Folder, t footer.Table, place func(*linklog.Temp, string) error) error {
	temp, err := linklog.TempIn(folder.Dir)
	if err != nil {
		return err
	}
	defer temp.Discard()
	f := &footer.Footer{CommitID: dirlog.NewCommitID(), Kind: footer.Record, Typed: &footer.Typed{Tables: []footer.Table{t}}}
	if err := tablefile.NewWriter(temp, t.Columns, rawfile.Options{}).Finish(f); err != nil {
		return err
	}
	if err := temp.Sync(); err != nil {
		return err
	}
	if err := place(temp, folder.Name(Header)); err != nil {
		return err
	}
	return folder.Dir.Sync()
}
