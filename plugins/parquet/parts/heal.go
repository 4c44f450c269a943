package parts

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

// Heal removes what a merge that died has left behind, and counts the parts among it.
// It needs no lock: beside a merge that lives it does what that is about to do.
func (f Folder) Heal() (removed int, _ error) {
	l, err := f.List()
	if err != nil {
		return 0, err
	}
	for _, name := range l.temps {
		_, _ = f.Dir.RemoveStale(name) // it only takes room
	}
	for _, p := range l.Live {
		n, err := f.removeLeftovers(p, l.Leftovers[p])
		if err != nil {
			return removed, err
		}
		removed += n
	}
	return removed, nil
}

// removeLeftovers makes sure first that the merged file is sound and durable.
func (f Folder) removeLeftovers(merged Part, leftovers []Part) (int, error) {
	if len(leftovers) == 0 {
		return 0, nil
	}
	file, err := f.Open(merged)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	if file.Footer.Typed != nil {
		if leftovers, err = f.contained(leftovers, file.Footer); len(leftovers) == 0 {
			return 0, err
		}
	}
	if err := footer.CheckBody(file, file.Size()); err != nil {
		return 0, f.Damaged(merged, err)
	}
	if err := f.SyncAnew(); err != nil {
		return 0, err
	}
	return len(leftovers), f.Remove(leftovers)
}

// contained leaves out a file that was away during the merge and has been put back.
// The numbers in a typed folder have gaps, so its name cannot tell.
func (f Folder) contained(leftovers []Part, merged *footer.Footer) (out []Part, _ error) {
	held := Held{}
	held.Add(merged.Spans...)
	for _, p := range leftovers {
		foot, err := f.Footer(p)
		if err != nil && !errors.Is(err, ErrGone) {
			return nil, err
		}
		if err == nil && !slices.ContainsFunc(foot.Spans, held.Lacks) {
			out = append(out, p)
		}
	}
	return out, nil
}
