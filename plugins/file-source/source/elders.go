package source

import "slices"

// A log's lines are delivered in the order in which they were written, although they lie
// in several files: a table that upserts has nothing else to tell which is the latest.

// outlived notes that f has left its name, after all that were noted before. The table is locked.
func (t *table) outlived(f *file) {
	if !slices.Contains(t.elders[f.as], f) {
		t.elders[f.as] = append(t.elders[f.as], f)
	}
}

// dropElder undoes outlived. The table is locked.
func (t *table) dropElder(f *file) {
	if left := slices.DeleteFunc(t.elders[f.as], func(o *file) bool { return o == f }); len(left) > 0 {
		t.elders[f.as] = left
	} else {
		delete(t.elders, f.as)
	}
}

// traced says that a look is over, so the elders of the files that it found are known.
func (t *table) traced() { t.locked(func() { t.looks++ }) }

// mayRead reports whether no elder of f has anything to read. One that cannot be announced
// for lack of room does not count, since f may have to make that room. The table is locked.
func (t *table) mayRead(f *file, room bool) bool {
	for _, o := range t.elders[f.as] {
		if o == f {
			break
		}
		if o.state == waiting && room || o.fresh || o.queued || o.turn != nil || o.dirty || o.postponed {
			return false
		}
	}
	return f.foundAfter < t.looks
}
