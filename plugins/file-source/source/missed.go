package source

import (
	"context"
	"slices"
	"strings"
)

// lineage is a log with its rotations. Where the host starts their streams
// tells which of them came and went while twg was not running. The table guards
// the files.
type lineage struct {
	name string
	live *file      // nil: it has no first line yet
	past []ancestor // oldest first
}

type ancestor struct {
	rotation
	file *file // nil: compressed, not readable or not recent
	// original is the stream that it continues if it is a copy; nil: it is none.
	original *file
	passed   bool // its stream was ended unread
}

func (a ancestor) has(such func(*file) bool) bool {
	return a.file != nil && such(a.file) || a.original != nil && such(a.original)
}

func (a ancestor) begun() bool { return a.has(func(f *file) bool { return f.begun }) }

// missed reports whether a was written after a rotation that the sink has begun,
// and is no copy of another.
func (l *lineage) missed(a ancestor) bool {
	return a.file != nil && !a.begun() && !l.mayBeCopy(a) && l.followsBegun(a)
}

func (l *lineage) followsBegun(a ancestor) bool {
	recent := l.past[max(0, len(l.past)-recentRotations):]
	return slices.ContainsFunc(recent, func(o ancestor) bool { return o.begun() && a.mayFollow(o.rotation) })
}

func (l *lineage) mayBeCopy(a ancestor) bool {
	return l.has(func(o *file) bool { return o != a.file && o != a.original && headOf(o.stream) == headOf(a.file.stream) })
}

func (l *lineage) has(such func(*file) bool) bool {
	return l.live != nil && such(l.live) || slices.ContainsFunc(l.past, func(a ancestor) bool { return a.has(such) })
}

// doubtful lists the rotations that are not read although the sink may lack them.
func (l *lineage) doubtful() (paths []string) {
	known := slices.ContainsFunc(l.past, ancestor.begun)
	if !known && l.live != nil && l.live.begun {
		return nil // they were named when the live file was new
	}
	for _, a := range slices.Backward(l.past) {
		if !a.begun() && (!known || l.followsBegun(a)) && (a.passed || !l.missed(a)) {
			paths = append(paths, a.path)
		}
	}
	return paths
}

// passesOver reports whether a turn's file is a rotation that is not to be read.
// It waits for the starts of the older ones, which were announced before it.
func (t *table) passesOver(ctx context.Context, tn *turn) (over bool, err error) {
	l := tn.unbegunOf
	if l == nil || tn.copy != "" { // a copy that was not begun is read as itself, if at all
		return l != nil, nil
	}
	err = t.await(ctx, func() bool {
		if l.has(func(f *file) bool { return f.fresh }) {
			return false
		}
		i := slices.IndexFunc(l.past, func(a ancestor) bool { return a.file == tn.file })
		over = !l.missed(l.past[i])
		l.past[i].passed = over
		return true
	})
	return over, err
}

// warnOfMissed names the doubtful rotations of each log whose streams have all started.
func (r *reader) warnOfMissed() {
	for name, paths := range r.table.takeDoubtful() {
		r.warnOfUnread(name, paths)
	}
}

func (r *reader) warnOfUnread(name string, paths []string) {
	if len(paths) > 0 {
		r.log.Warn("rotated files are not read, and twg cannot tell whether the sink has their lines; "+
			"if it lacks them, copy the files to new names that the pattern matches",
			"file", name, "count", len(paths), "rotated", strings.Join(paths[:min(len(paths), recentRotations)], ", "))
	}
}

func (t *table) takeDoubtful() map[string][]string {
	t.mu.Lock()
	defer t.mu.Unlock()
	found := map[string][]string{}
	t.lineages = slices.DeleteFunc(t.lineages, func(l *lineage) bool {
		if l.has(func(f *file) bool { return f.fresh || f.state == waiting || !t.wanted(f.stream) }) {
			return false
		}
		if paths := l.doubtful(); len(paths) > 0 {
			found[l.name] = paths
		}
		return true
	})
	return found
}

// addLineage has the rotations announced that the table does not know yet.
func (t *table) addLineage(l *lineage) {
	t.locked(func() {
		t.lineages = append(t.lineages, l)
		for _, a := range l.past {
			for _, f := range []*file{a.original, a.file} {
				if f != nil && f.rotatedOf == l && t.streams[f.stream] == nil {
					t.streams[f.stream] = f
					t.wait(f)
				}
			}
		}
	})
}
