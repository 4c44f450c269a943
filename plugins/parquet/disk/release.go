package disk

import (
	"math"
	"os"
	"syscall"
)

// MostHeld is how many directories a log may keep open before it releases further ones. It
// leaves room for the next log, which is opened while one that has failed is still in use.
func MostHeld() int {
	var limit syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit) != nil {
		return 0
	}
	return int(min(limit.Cur/8, math.MaxInt32))
}

// Release has d do without a descriptor, for a caller that keeps any number of directories.
// Call it before d is shared. d then stands for whatever is at its path: overlays and FUSE
// renumber a directory that nobody has open, so another cannot be told from it. Sync also
// misses a failure that another process was told of first.
func Release(d Dir) {
	if r, ok := d.(interface{ release() }); ok {
		r.release()
	}
}

func (l *local) release() {
	l.Close()
	l.dir = nil
}

func (l *local) syncReleased() error {
	d, err := os.Open(l.path)
	if err != nil {
		return err
	}
	defer d.Close()
	return l.syncThrough(d)
}
