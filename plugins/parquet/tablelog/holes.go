package tablelog

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
)

// recentCommits bounds what is read of a log whose checkpoints are far apart.
const recentCommits = 2000

// history is what the log still has of its commits.
type history struct {
	last uint64
	// base is the oldest commit from which the log can be read; 0: none was seen.
	base uint64
	// written lists the commits that wrote to each folder.
	written map[string][]uint64
}

func (l *Log) history(ctx context.Context) (h history, err error) {
	commits := parts.Folder{Dir: l.dir, Suffix: codec{}.Suffix()}
	h.written = map[string][]uint64{}
	h.last, err = l.Commits.Newest(ctx)
	for n := h.last; err == nil && n > h.last-min(h.last, recentCommits); n-- {
		commit, failed := commits.Footer(parts.Of(n))
		if _, damaged := errors.AsType[*parts.DamagedError](failed); damaged || errors.Is(failed, parts.ErrGone) {
			break // the log has opened, so it does not need this commit
		}
		if err = cmp.Or(failed, ctx.Err()); err == nil && commit.Typed != nil {
			h.add(n, commit)
		}
	}
	return h, err
}

func (h *history) add(n uint64, commit *footer.Footer) {
	if n == 1 || commit.Kind == footer.Checkpoint {
		h.base = n
		for name, newest := range commit.Typed.Newest {
			h.written[name] = append(h.written[name], newest)
		}
	}
	for _, name := range commit.Typed.Files {
		h.written[name] = append(h.written[name], n)
	}
}

// hole is a file that is missing behind an older one, which retention does not explain.
type hole struct {
	placedPart
	// blank has no rows, and can stand in for it.
	blank placedPart
	// unbounded says that files of commits before the history may be missing too.
	unbounded bool
	// atEnd says that the folder has no newer file, except that of the last commit, which
	// opening the log may have published.
	atEnd bool
}

// Holes names the files of recent commits that are missing behind an older file.
func (l *Log) Holes(ctx context.Context) (paths []string, _ error) {
	h, err := l.history(ctx)
	if err != nil {
		return nil, err
	}
	holes, err := l.holes(h)
	for _, missing := range holes {
		paths = append(paths, missing.path())
	}
	return paths, err
}

// holes are in the order of their commits.
func (l *Log) holes(h history) (all []hole, _ error) {
	for _, name := range slices.Sorted(maps.Keys(h.written)) {
		holes, err := l.holesIn(name, h)
		if err != nil {
			return nil, err
		}
		all = append(all, holes...)
	}
	slices.SortStableFunc(all, func(a, b hole) int { return cmp.Compare(a.Last, b.Last) })
	return all, nil
}

func (l *Log) holesIn(name string, h history) (holes []hole, _ error) {
	folder, err := l.Folder(name)
	if err != nil {
		return nil, err
	}
	live, blank, err := l.remaining(name, folder)
	numbers := slices.Compact(slices.Sorted(slices.Values(h.written[name])))
	for _, n := range numbers {
		i, _ := slices.BinarySearchFunc(live, n, func(p parts.Part, n uint64) int { return cmp.Compare(p.Last, n) })
		if i > 0 && (i == len(live) || live[i].First > n) {
			holes = append(holes, hole{placedPart: placedPart{parts.Of(n), folder}, blank: blank,
				unbounded: live[i-1].Last < min(numbers[0], h.base-1), atEnd: i == len(live) || live[i] == parts.Of(h.last)})
		}
	}
	return holes, err
}

// remaining lists the files that retention has left. Refused records have no retention,
// so a made-up part comes before them.
func (l *Log) remaining(name string, folder parts.Folder) (live []parts.Part, blank placedPart, _ error) {
	listing, err := folder.List()
	if name == Refused {
		return append([]parts.Part{{}}, listing.Live...), placedPart{Header, tableIn(l.root)}, err
	}
	return slices.DeleteFunc(listing.Live, func(p parts.Part) bool { return p == Header }), placedPart{Header, folder}, err
}
