package source

import (
	"slices"
	"time"
)

// A log that is cut while it waits for its elders has its lines in a copy, at best. Only a
// reader notices the cut, and after the next one the copy may be gone.

const (
	// cutPatience is how long a log waits if rotation cuts it. It could lose lines to a second cut within.
	cutPatience = 10 * time.Second
	// bannerPatience is for one that always begins alike: no cut shows before its first turn.
	bannerPatience = time.Second
)

// limitWaitOf goes by what a log's rotations look like.
func (t *table) limitWaitOf(l *lineage) {
	switch {
	case slices.ContainsFunc(l.past, func(a ancestor) bool { return a.file != nil && l.mayBeCopy(a) }):
		t.limitWait(l.name, bannerPatience)
	case slices.ContainsFunc(l.past, func(a ancestor) bool { return a.copied || a.original != nil }):
		t.limitWait(l.name, cutPatience)
	}
}

// beginsLikeAnElder reports whether f's log has a banner. The table is locked.
func (t *table) beginsLikeAnElder(f *file) bool {
	return slices.ContainsFunc(t.elders[f.as], func(o *file) bool { return headOf(o.stream) == headOf(f.stream) })
}

func (t *table) limitWait(name string, patience time.Duration) {
	time.AfterFunc(patience, func() { t.locked(func() { t.stopWaiting(name) }) })
}

// stopWaiting lets the file at a name go ahead of its elders. The table is locked.
func (t *table) stopWaiting(name string) {
	if len(t.elders[name]) > 0 {
		t.urgent[name] = true
	}
}
