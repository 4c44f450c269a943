package tablelog

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/parts"
)

type placedPart struct {
	parts.Part
	folder parts.Folder
}

func (p placedPart) path() string { return filepath.Join(p.folder.Dir.Path(), p.folder.Name(p.Part)) }

// CheckFooters returns an error for each unreadable file among the n newest. A missing
// file is none: users delete old ones.
func (l *Log) CheckFooters(ctx context.Context, n int) (errs []error) {
	all, err := l.newestFirst()
	if err != nil {
		return []error{err}
	}
	for i := 0; i < min(n, len(all)) && ctx.Err() == nil; i++ {
		if _, err := all[i].folder.Footer(all[i].Part); err != nil && !errors.Is(err, parts.ErrGone) {
			errs = append(errs, err)
		}
	}
	return errs
}

func (l *Log) newestFirst() (all []placedPart, _ error) {
	for _, name := range l.Folders() {
		folder, err := l.Folder(name)
		if err != nil {
			return nil, err
		}
		listing, err := folder.List()
		if err != nil {
			return nil, err
		}
		for _, p := range listing.Live {
			all = append(all, placedPart{p, folder})
		}
	}
	slices.SortFunc(all, func(a, b placedPart) int { return cmp.Compare(b.Last, a.Last) })
	return all, nil
}
