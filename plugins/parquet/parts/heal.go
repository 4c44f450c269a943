package parts

import (
	"errors"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

// Consent lets the numbered files within a merged one's range go, although it lacks some of
// their spans, or says why none may.
type Consent func(merged Part, lacked []footer.Span) error

// Heal removes what a merge that died has left behind, and counts the parts among it.
// It needs no lock: beside a merge that lives it does what that is about to do.
// Without consent, a file stays unless the merged one has all its spans.
func (f Folder) Heal(consent Consent) (removed int, _ error) {
	l, err := f.List()
	if err != nil {
		return 0, err
	}
	for _, name := range l.temps {
		_, _ = f.Dir.RemoveStale(name) // it only takes room
	}
	for _, p := range l.Live {
		n, err := f.removeLeftovers(p, l.Leftovers[p], consent)
		if err != nil {
			return removed, err
		}
		removed += n
	}
	return removed, nil
}

// removeLeftovers makes sure first that the merged file is sound and durable.
func (f Folder) removeLeftovers(merged Part, leftovers []Part, consent Consent) (int, error) {
	if len(leftovers) == 0 {
		return 0, nil
	}
	file, err := f.Open(merged)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	spare, lacked, err := f.spare(leftovers, file.Footer, consent != nil)
	if err == nil && consent != nil {
		err = consent(merged, lacked)
	}
	if err != nil || len(spare) == 0 {
		return 0, err
	}
	if err := footer.CheckBody(file, file.Size()); err != nil {
		return 0, f.Damaged(merged, err)
	}
	if err := f.SyncAnew(); err != nil {
		return 0, err
	}
	return len(spare), f.Remove(spare)
}

// spare leaves out a file that was away during the merge and has been put back, which
// its name cannot tell. With allNumbered, that goes only for merged ones.
func (f Folder) spare(leftovers []Part, merged *footer.Footer, allNumbered bool) (out []Part, lacked []footer.Span, _ error) {
	held := Held{}
	held.Add(merged.Spans...)
	for _, p := range leftovers {
		foot, err := f.Footer(p)
		switch _, damaged := errors.AsType[*DamagedError](err); {
		case errors.Is(err, ErrGone):
		case damaged && allNumbered && !p.Merged:
			out = append(out, p)
		case err != nil:
			return nil, nil, err
		case foot.Kind == footer.Checkpoint || !slices.ContainsFunc(foot.Spans, held.Lacks):
			out = append(out, p)
		case allNumbered && !p.Merged:
			out, lacked = append(out, p), append(lacked, foot.Spans...)
		}
	}
	return out, lacked, nil
}
