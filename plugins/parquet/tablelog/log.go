// Package tablelog is a typed directory: folders of Parquet files, one a table, that
// get their files from the commits of one log.
//
// A commit has no rows of its own. Its files are durable beside the log before it is
// linked, and move into their folders afterwards. So one commit covers several tables
// and the refused records, and a table's folder holds nothing but the table.
package tablelog

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/refusals"
	"github.com/twg-io/twg/sdk"
)

const (
	logDir = "_log"
	// Refused is the folder of refused records.
	Refused = "_refused"
	// Root is the table whose folder is the directory itself.
	Root = ""
)

// Log is an open typed directory. Methods may be called from any goroutine.
type Log struct {
	// Commits has the coverage, epochs and cursors.
	Commits *dirlog.Log

	root, dir disk.Dir // dir is the log's
	mostHeld  int      // folders that keep a descriptor

	mu      sync.Mutex
	folders map[string]disk.Dir
	tables  map[string]footer.Table
	newest  map[string]uint64
	retries uint64
}

// Open opens a typed directory, or makes an empty one typed. root stays the caller's.
func Open(ctx context.Context, root disk.Dir) (*Log, error) {
	l := &Log{root: root, mostHeld: disk.MostHeld(), folders: map[string]disk.Dir{}, tables: map[string]footer.Table{}, newest: map[string]uint64{}}
	if err := l.open(ctx); err != nil {
		l.Close()
		return nil, linklog.OpError("open typed directory "+root.Path(), err)
	}
	return l, nil
}

func (l *Log) open(ctx context.Context) (err error) {
	if err := claim(l.root); err != nil {
		return err
	}
	if l.dir, err = l.subdir(logDir); err != nil {
		return err
	}
	if l.Commits, err = dirlog.OpenAs(ctx, l.dir, func(c dirlog.Codec) dirlog.Codec { return codec{c, l} }); err != nil {
		return err
	}
	return l.checkTorn(ctx)
}

// Close releases the folders. No call may be running.
func (l *Log) Close() (err error) {
	for _, dir := range l.folders {
		err = errors.Join(err, dir.Close())
	}
	return err
}

// Folders names the tables and Refused.
func (l *Log) Folders() []string { return append(l.Tables(), Refused) }

// Tables names the tables, in order.
func (l *Log) Tables() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Sorted(maps.Keys(l.tables))
}

// Folder opens a folder, making it if it is missing. Only tables' files end in
// ".parquet", so that no reader's pattern finds others.
func (l *Log) Folder(name string) (parts.Folder, error) {
	dir, err := l.subdir(name)
	if name == Refused {
		return parts.Folder{Dir: dir, Suffix: ".refused"}, err
	}
	return tableIn(dir), err
}

func tableIn(dir disk.Dir) parts.Folder { return parts.Folder{Dir: dir, Suffix: ".parquet"} }

func (l *Log) subdir(name string) (disk.Dir, error) {
	if name == Root {
		return l.root, nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if dir := l.folders[name]; dir != nil {
		return dir, nil
	}
	dir, err := l.root.Sub(name)
	if err != nil {
		return nil, err
	}
	if err := l.root.Sync(); err != nil { // whoever made it may have died before that
		dir.Close()
		return nil, err
	}
	if len(l.folders) >= l.mostHeld {
		disk.Release(dir)
	}
	l.folders[name] = dir
	return dir, nil
}

// checkNumbers refuses a folder that is ahead of the log, whose next files would be
// taken for those that are there.
func (l *Log) checkNumbers(ctx context.Context, name string) error {
	folder, err := l.Folder(name)
	if err != nil {
		return err
	}
	listing, err := folder.List()
	if err != nil || len(listing.Live) == 0 {
		return err
	}
	last, err := l.Commits.Newest(ctx)
	if !l.hasTable(name) {
		last = 0
	}
	if newest := listing.Live[len(listing.Live)-1]; err == nil && newest != Header && newest.Last > last {
		return errStranger(folder, newest)
	}
	return err
}

func errStranger(f parts.Folder, p parts.Part) error {
	return sdk.Errorf(sdk.KindFatal, "", "%s%s does not come from the log in %s; %s", disk.Caveat(f.Dir), placedPart{p, f}.path(), logDir, startOver)
}

// ListRefused implements sdk.RefusedLister.
func (l *Log) ListRefused(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	if _, err := l.Commits.Newest(ctx); err != nil {
		return err
	}
	folder, err := l.Folder(Refused)
	if err != nil {
		return err
	}
	return refusals.List(ctx, folder, q, f)
}
