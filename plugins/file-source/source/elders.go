package source

import (
	"slices"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// A log's lines are delivered in the order in which they were written, although they lie
// in several files: a table that upserts has nothing else to tell which is the latest.
// The order gives way where waiting could lose lines, or might never end.

// outlived notes that f has left its name, after all that were noted before. The table is locked.
func (t *table) outlived(f *file) {
	if !slices.Contains(t.elders[f.as], f) {
		t.elders[f.as] = append(t.elders[f.as], f)
	}
}

// addElder has a rotation read before its log.
func (t *table) addElder(f *file) {
	t.locked(func() {
		t.streams[f.stream] = f
		t.outlived(f)
		t.wait(f)
	})
}

// keepLast has f and its successors, if it is an elder, stay behind those that are added
// until restore is called. The table is locked.
func (t *table) keepLast(f *file) (restore func()) {
	if f == nil || !slices.Contains(t.elders[f.as], f) {
		return func() {}
	}
	all := t.elders[f.as]
	i := slices.Index(all, f)
	t.elders[f.as] = all[:i:i]
	return func() { t.elders[f.as] = append(t.elders[f.as], all[i:]...) }
}

// dropElder undoes outlived. The table is locked.
func (t *table) dropElder(f *file) {
	f.overlapsAt = 0
	if left := slices.DeleteFunc(t.elders[f.as], func(o *file) bool { return o == f }); len(left) > 0 {
		t.elders[f.as] = left
	} else {
		delete(t.elders, f.as)
		delete(t.urgent, f.as)
	}
}

// grewBeside notes that a rotation is still written to although its log has a new file.
// Those lines have no order among the new file's.
func (t *table) grewBeside(f, successor *file) {
	t.locked(func() {
		if f.overlapsAt == 0 && successor.foundAfter < t.looks && !content.Compressed(f.as) {
			f.overlapsAt = f.seen.size
		}
	})
}

// untraced are the files with rotations that an unfinished look has not taken up.
func (s *scanner) untraced() (files []*file) {
	dirs := listings{}
	for name, p := range s.places {
		if !p.resumed && p.file != nil && len(s.rotationsOf(s.root.join(name), dirs)) > 0 {
			files = append(files, p.file)
		}
	}
	return files
}

// traced says that a look is over, so the elders of the files that it found are known, with exceptions.
func (t *table) traced(except []*file) {
	t.locked(func() {
		if t.looks++; t.looks == 1 {
			groupByName(t.waiting)
		}
		for _, f := range except {
			f.foundAfter = t.looks
		}
	})
}

// groupByName moves each file behind the earlier ones of its name.
func groupByName(files []*file) {
	first := map[string]int{}
	for i, f := range slices.Backward(files) {
		first[f.as] = i
	}
	slices.SortStableFunc(files, func(a, b *file) int { return first[a.as] - first[b.as] })
}

// due is the index of the ready file that has the next turn, or -1. The table is locked.
func (t *table) due(most int) int {
	i := slices.IndexFunc(t.ready, func(f *file) bool { return t.mayRead(f, true) })
	if i >= 0 || len(t.held) < most || len(t.ready) <= most/2 {
		return i
	}
	// So many wait that their elders find little or no room with the host.
	return slices.IndexFunc(t.ready, func(f *file) bool { return t.mayRead(f, false) })
}

// mayRead reports whether f need not wait for its elders. The table is locked.
func (t *table) mayRead(f *file, evenUnannounced bool) bool {
	inPlace := f.pin == nil && !f.last
	return f.foundAfter < t.looks && (inPlace && t.urgent[f.as] || t.awaits(f, evenUnannounced) == nil)
}

// awaits returns an elder of f that has lines left, or nil. The table is locked.
func (t *table) awaits(f *file, evenUnannounced bool) *file {
	for _, o := range t.elders[f.as] {
		if o == f {
			break
		}
		if (o.state == waiting && evenUnannounced || o.isUnfinished()) && !o.isInOverlap() {
			return o
		}
	}
	return nil
}

func (f *file) isUnfinished() bool {
	return f.fresh || f.queued || f.turn != nil || f.dirty || f.postponed || f.failed || f.strayed && !f.gone
}

func (f *file) isInOverlap() bool { return 0 < f.overlapsAt && f.overlapsAt <= f.next }
