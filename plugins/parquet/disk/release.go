package disk

import "os"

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
