// Package parts knows the files of rows in a folder: each is that of one commit, or
// was merged from those of a range of commits.
package parts

import (
	"cmp"
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/linklog"
)

// Part is a file with the rows of the commits First to Last.
type Part struct {
	First, Last uint64
	// Merged: its name is a range, and so is no number of the log.
	Merged bool
}

// Of is the file of commit n.
func Of(n uint64) Part { return Part{First: n, Last: n} }

// Folder is a directory of parts.
type Folder struct {
	Dir    disk.Dir
	Suffix string
}

// Name is p's name in the directory.
func (f Folder) Name(p Part) string {
	if p.Merged {
		return linklog.Name(p.First, "-") + linklog.Name(p.Last, f.Suffix)
	}
	return linklog.Name(p.Last, f.Suffix)
}

// maxCommit is beyond any log, and below a date with hour and minute, which somebody
// else's file may have for a name.
const maxCommit = 1e11

func (f Folder) parse(name string) (Part, bool) {
	first, last, merged := strings.Cut(name, "-")
	if !merged {
		n, ok, _ := linklog.Number(name, f.Suffix)
		return Of(n), ok
	}
	from, ok, _ := linklog.Number(first, "")
	to, _, _ := linklog.Number(last, f.Suffix)
	return Part{from, to, true}, ok && from <= to && to < maxCommit
}

// Listing is what a folder holds, ascending.
type Listing struct {
	// Live parts have every row once.
	Live []Part
	// Leftovers lie within the range of a live part: a merge has yet to remove them.
	Leftovers map[Part][]Part
	temps     []string
}

// List reads the directory twice. One reading beside a merge can miss both a file
// that is removed and the one that was linked in its stead.
func (f Folder) List() (Listing, error) {
	first, err := f.Dir.List()
	if err != nil {
		return Listing{}, err
	}
	second, err := f.Dir.List()
	names := append(first, second...)
	slices.Sort(names)
	return f.sort(slices.Compact(names)), err
}

func (f Folder) sort(names []string) Listing {
	l := Listing{Leftovers: map[Part][]Part{}}
	var all []Part
	for _, name := range names {
		if p, ok := f.parse(name); ok {
			all = append(all, p)
		} else if linklog.IsTemp(name) {
			l.temps = append(l.temps, name)
		}
	}
	// Stable, since by name 7-7 comes before 7.
	slices.SortStableFunc(all, func(a, b Part) int { return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(b.Last, a.Last)) })
	for _, p := range all {
		if n := len(l.Live) - 1; n >= 0 && p.Last <= l.Live[n].Last {
			l.Leftovers[l.Live[n]] = append(l.Leftovers[l.Live[n]], p)
		} else {
			l.Live = append(l.Live, p)
		}
	}
	return l
}

// Remove removes the parts in their order, durably. Others may be at it too.
func (f Folder) Remove(ps []Part) error {
	for _, p := range ps {
		if err := f.Dir.Remove(f.Name(p)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		faultpoint.Hit("remove")
	}
	return f.Dir.Sync()
}

// SyncAnew makes durable what another process has linked. It changes the directory
// first: if that process's fsync failed, one of the unchanged directory proves nothing.
func (f Folder) SyncAnew() error {
	t, err := linklog.TempIn(f.Dir)
	if err != nil {
		return err
	}
	if err := errors.Join(t.Show(), t.Discard()); err != nil {
		return err
	}
	return f.Dir.Sync()
}
