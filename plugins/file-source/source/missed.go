package source

import (
	"context"
	"slices"

	"github.com/twg-io/twg/sdk"
)

// lineage is a log with its rotations. Where the host starts their streams
// tells which of them came and went while twg was not running. The table guards
// the files.
type lineage struct {
	name string
	live *file      // nil: it has no first line yet
	past []ancestor // oldest first
	// review: its rotations were gone through before, and the doubtful ones named.
	review bool
}

type ancestor struct {
	rotation
	file    *file // nil: not readable, not recent, or an archive without a stream
	archive *file // what file may become once the sink has been asked
	// head is its stream by the first lines alone, and born when it was made; both zero if unknown.
	head sdk.Stream
	born int64
	// familiar: a stream with that head was begun. This is known only of logs with archives.
	familiar bool
	// original is the stream that it continues if it is a copy; nil: it is none.
	original *file
	copied   bool // it was made after the live log, so it is a copy of that
	passed   bool // its stream was ended unread
}

// streams are those that it may be read as, the likelier first.
func (a ancestor) streams() []*file {
	switch {
	case a.file == nil:
		return nil
	case a.original == nil:
		return []*file{a.file}
	case a.copied:
		return []*file{a.original, a.file}
	}
	return []*file{a.file, a.original}
}

func (a ancestor) has(such func(*file) bool) bool { return slices.ContainsFunc(a.streams(), such) }

func (a ancestor) begun() bool { return a.has(isBegun) }

func isBegun(f *file) bool { return f.begun }

func (l *lineage) ancestorOf(f *file) *ancestor {
	return &l.past[slices.IndexFunc(l.past, func(a ancestor) bool { return a.file == f || a.original == f })]
}

// readAs is the one stream that delivers a; nil: it is not read.
func (l *lineage) readAs(a ancestor) *file {
	streams := a.streams()
	for _, such := range []func(*file) bool{func(f *file) bool { return f.stored }, isBegun} {
		if i := slices.IndexFunc(streams, such); i >= 0 {
			return streams[i]
		}
	}
	if l.missed(a) {
		return streams[0]
	}
	return nil
}

// missed reports whether a was written after a rotation that the sink has begun,
// and is no copy of another. A familiar one among archives may be one that somebody has expanded.
func (l *lineage) missed(a ancestor) bool {
	return a.file != nil && !a.begun() && !l.mayBeCopy(a) &&
		l.follows(a, func(o ancestor) bool { return o.begun() && !(a.familiar && o.isArchive()) })
}

// mayBeAfter does not believe a lower number against both times: then the program counts up.
// An archive's are those of its compression, which may come after the next rotation.
func (a ancestor) mayBeAfter(o ancestor) bool {
	older := 0 < a.born && a.born < o.born && a.mtime.Before(o.mtime) && (a.isArchive() || !o.isArchive())
	return a.mayFollow(o.rotation) && (a.isDated() || !older)
}

func (a ancestor) isArchive() bool { return a.archive != nil }

func (l *lineage) follows(a ancestor, such func(ancestor) bool) bool {
	recent := l.past[max(0, len(l.past)-recentRotations):]
	return slices.ContainsFunc(recent, func(o ancestor) bool { return such(o) && a.mayBeAfter(o) })
}

func (l *lineage) mayBeCopy(a ancestor) bool {
	return l.has(func(o *file) bool { return o != a.file && o != a.original && headOf(o.stream) == headOf(a.file.stream) })
}

func (l *lineage) has(such func(*file) bool) bool {
	return l.live != nil && such(l.live) || slices.ContainsFunc(l.past, func(a ancestor) bool { return a.has(such) })
}

// passesOver reports whether a turn's file is a rotation that is not to be read.
// It waits for the starts of the older ones, which were announced before it.
func (t *table) passesOver(ctx context.Context, tn *turn) (over bool, err error) {
	l := tn.rotatedOf
	if l == nil {
		return false, nil
	}
	err = t.await(ctx, func() bool {
		if l.has(func(f *file) bool { return f.fresh }) {
			return false
		}
		a := l.ancestorOf(tn.file)
		as := l.readAs(*a)
		over, a.passed = as != tn.file, as == nil
		tn.file.last = tn.file.last || over
		return true
	})
	return over, err
}

// addLineage has the rotations announced that the table does not know yet.
func (t *table) addLineage(l *lineage) {
	t.locked(func() {
		t.lineages = append(t.lineages, l)
		t.limitWaitOf(l)
		defer t.keepLast(l.live)()
		for _, a := range l.past {
			for _, f := range []*file{a.original, a.file} {
				if f != nil && f.rotatedOf == l && t.streams[f.stream] == nil {
					t.streams[f.stream] = f
					t.outlived(f)
					t.wait(f)
				}
			}
		}
	})
}
