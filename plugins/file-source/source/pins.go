package source

import (
	"os"
	"slices"
	"syscall"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// pins keeps followed files open, so that they can be read to their end whatever
// becomes of their names. Where there are too many, those that were written last
// are kept. The scanner owns it.
type pins struct {
	most    int
	inPlace map[*place]struct{}
	// departed have left their names. Their pins are all that is left of them.
	departed []*place
}

// pinBudget leaves half of the descriptors, and some more, for everything else.
func pinBudget() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return int(min(limit.Cur/2, maxHeld+16)) - 16
}

// pin keeps f open as the file at p if there is room, and closes it otherwise.
func (k *pins) pin(p *place, f *os.File) {
	if info, err := f.Stat(); err != nil || p.pin != nil || seenAs(info).inode != p.seen.inode || !k.makeRoom(p) {
		f.Close()
		return
	}
	p.pin, k.inPlace[p] = f, struct{}{}
}

// sample is how many pins are compared to find an old one.
const sample = 32

func (k *pins) hasRoom() bool { return len(k.inPlace)+len(k.departed) < k.most }

func (k *pins) makeRoom(p *place) bool {
	if k.hasRoom() {
		return true
	}
	oldest, n := p, 0
	for other := range k.inPlace {
		if other.seen.mtime.Before(oldest.seen.mtime) {
			oldest = other
		}
		if n++; n == sample {
			break
		}
	}
	k.unpin(oldest)
	return oldest != p
}

func (k *pins) unpin(p *place) {
	if p.pin != nil {
		p.pin.Close()
		p.pin = nil
		delete(k.inPlace, p)
	}
}

func (k *pins) depart(p *place) {
	delete(k.inPlace, p)
	k.departed = append(k.departed, p)
}

// keepRotation keeps a rotated file open if there is room: the next rotation may compress it.
func (k *pins) keepRotation(f *file) {
	if !k.hasRoom() {
		return
	}
	p := &place{name: f.as, seen: f.seen, since: f.since, file: f}
	if pin, err := content.OpenFile(f.path); err == nil { // else its reader says why
		k.pin(p, pin)
	}
	if f.pin = p.pin; p.pin != nil {
		k.depart(p)
	}
}

// keepIfSpare is keepRotation for files of which there may be very many. They get half of
// what would be left if all logs were rotated, since a log without a pin can lose lines unseen.
func (k *pins) keepIfSpare(f *file) {
	if len(k.departed) < (k.most-2*len(k.inPlace))/2 {
		k.keepRotation(f)
	}
}

// dropAfter closes the departed files but for the first n.
func (k *pins) dropAfter(n int) {
	for _, p := range k.departed[n:] {
		k.unpin(p)
	}
	k.departed = k.departed[:n]
}

// follows reports whether a file is among those that have departed from a name.
func (k *pins) follows(name string, f seen) bool {
	return slices.ContainsFunc(k.departed, func(p *place) bool { return p.seen.inode == f.inode && p.seen.device == f.device && p.name == name })
}

func (k *pins) close() {
	for p := range k.inPlace {
		k.unpin(p)
	}
	for _, p := range k.departed {
		k.unpin(p)
	}
}
