package tablelog

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/parts"
)

// Holes names the files of the n newest commits that are missing behind an older file,
// which retention does not explain. A copy made while twg writes has such holes.
func (l *Log) Holes(ctx context.Context, n uint64) (paths []string, _ error) {
	written, err := l.recentFiles(ctx, n)
	if err != nil {
		return nil, err
	}
	for name, numbers := range written {
		missing, err := l.holesIn(name, numbers)
		if err != nil {
			return nil, err
		}
		paths = append(paths, missing...)
	}
	slices.Sort(paths)
	return paths, nil
}

// recentFiles lists the commits that wrote to each folder, as far back as the log is kept.
func (l *Log) recentFiles(ctx context.Context, n uint64) (map[string][]uint64, error) {
	written, commits := map[string][]uint64{}, parts.Folder{Dir: l.dir, Suffix: codec{}.Suffix()}
	last, err := l.Commits.Newest(ctx)
	for k := last; err == nil && k > last-min(last, n); k-- {
		commit, failed := commits.Footer(parts.Of(k))
		if err = cmp.Or(failed, ctx.Err()); err == nil && commit.Typed != nil {
			for _, name := range commit.Typed.Files {
				written[name] = append(written[name], k)
			}
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return written, err
}

func (l *Log) holesIn(name string, numbers []uint64) (paths []string, _ error) {
	folder, err := l.Folder(name)
	if err != nil {
		return nil, err
	}
	listing, err := folder.List()
	live := slices.DeleteFunc(listing.Live, func(p parts.Part) bool { return p == Header })
	for _, n := range numbers {
		i, _ := slices.BinarySearchFunc(live, n, func(p parts.Part, n uint64) int { return cmp.Compare(p.Last, n) })
		if i > 0 && (i == len(live) || live[i].First > n) {
			paths = append(paths, filepath.Join(folder.Dir.Path(), folder.Name(parts.Of(n))))
		}
	}
	return paths, err
}
