package source

import (
	"slices"
	"time"
)

// suspect notes a file whose end may not be its last.
func (t *table) suspect(f *file) {
	t.locked(func() {
		if !f.suspect {
			f.suspect = true
			t.suspects = append(t.suspects, f)
		}
	})
}

// recheck offers the suspects that have not changed for long enough.
func (t *table) recheck(now time.Time, quiet time.Duration) {
	t.locked(func() {
		t.suspects = slices.DeleteFunc(t.suspects, func(f *file) bool {
			if !f.suspect {
				return true // it has changed, and was offered for that
			}
			if now.Sub(f.since) < quiet {
				return false
			}
			f.suspect = false
			t.offer(f)
			return true
		})
	})
}

// strayed notes that a turn did not find its file, unless the scanner has found
// out where it is meanwhile.
func (t *table) strayed(tn *turn, copies *trail) {
	t.locked(func() {
		f := tn.file
		f.strayed = f.pin == tn.pin
		if copies != nil {
			f.lastCopy, f.shrankAfter = &copies.last, time.Time{}
		}
		if f.strayed && f.last && f.pin == nil {
			t.lost = append(t.lost, f)
		}
	})
}

// takeLost returns the files that no place knows, for the scanner to find them.
func (t *table) takeLost() (lost []*file) {
	t.locked(func() { lost, t.lost = t.lost, nil })
	return lost
}

// recognized notes that a file that looks so is still the one that it was.
func (t *table) recognized(f *file, now seen) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f.known = now
}

// rewritten says that the file at its path was begun anew: the size that was seen
// there last is not its own.
func (t *table) rewritten(f *file) {
	t.mu.Lock()
	defer t.mu.Unlock()
	f.seen.size = f.known.size
}

// isStray reports that.
func (t *table) isStray(f *file) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return f.strayed
}

// isGone reports whether there is nothing to read of a file any more.
func (t *table) isGone(f *file) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return f.gone || f.ended
}

// elsewhere says that a file has left its name and lies at path; what is new
// there is read once.
func (t *table) elsewhere(f *file, path string, s seen) {
	t.locked(func() {
		grown := f.seen.size != s.size
		f.path, f.seen, f.strayed, f.last = path, s, false, true
		if f.state == resting && !grown {
			t.forget(f)
			return
		}
		t.outlived(f)
		t.offer(f)
	})
}

// lose says that a file can not be read any more. Its stream ends with what
// was delivered. It returns how far that was, if it is known.
func (t *table) lose(f *file) (next int64) {
	t.locked(func() {
		f.gone = true
		next = f.next
		if f.state == resting {
			t.forget(f)
			return
		}
		t.offer(f)
	})
	return next
}

// ended says that the host was told that a stream ends. A file that has come back
// since then goes on.
func (t *table) ended(f *file) { t.locked(func() { f.ended = f.gone || f.last }) }

// forget drops a file that the host does not carry. The table is locked.
func (t *table) forget(f *file) {
	t.dropElder(f)
	if t.streams[f.stream] == f {
		delete(t.streams, f.stream)
	}
}
