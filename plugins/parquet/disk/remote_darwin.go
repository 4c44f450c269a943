package disk

import "golang.org/x/sys/unix"

// Remote reports whether the directory is on a FUSE or network mount.
func (l *local) Remote() bool {
	var fs unix.Statfs_t
	return unix.Statfs(l.path, &fs) == nil && fs.Flags&unix.MNT_LOCAL == 0
}
