package disk

import "golang.org/x/sys/unix"

const inMemory = "it is in memory, and is lost at a reboot or sooner"

var volatileTypes = map[uint32]string{
	unix.TMPFS_MAGIC:           inMemory,
	unix.RAMFS_MAGIC:           inMemory,
	unix.OVERLAYFS_SUPER_MAGIC: "it is on an overlay, which in a container is lost when that is replaced",
}

func (l *local) volatility() string {
	var fs unix.Statfs_t
	if unix.Fstatfs(int(l.dir.Fd()), &fs) != nil {
		return ""
	}
	return volatileTypes[uint32(fs.Type)]
}
