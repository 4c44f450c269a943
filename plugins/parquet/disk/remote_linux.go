package disk

import (
	"slices"

	"golang.org/x/sys/unix"
)

var remoteTypes = []uint32{unix.FUSE_SUPER_MAGIC, unix.NFS_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.V9FS_MAGIC}

// Remote reports whether the directory is on a FUSE or network mount.
func (l *local) Remote() bool {
	var fs unix.Statfs_t
	return unix.Statfs(l.path, &fs) == nil && slices.Contains(remoteTypes, uint32(fs.Type))
}
