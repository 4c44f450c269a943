package source

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

func originOf(f *os.File) (origin, error) {
	var st unix.Statx_t
	if err := unix.Statx(int(f.Fd()), "", unix.AT_EMPTY_PATH, unix.STATX_INO|unix.STATX_BTIME, &st); err != nil {
		return origin{}, fmt.Errorf("stat %s: %w", f.Name(), err)
	}
	if st.Mask&unix.STATX_BTIME == 0 {
		return origin{inode: st.Ino}, nil
	}
	return origin{st.Ino, st.Btime.Sec*1e9 + int64(st.Btime.Nsec)}, nil
}

var mountsByMagic = map[uint32]mount{unix.FUSE_SUPER_MAGIC: fuseMount, unix.CIFS_SUPER_MAGIC: smbMount, unix.SMB2_SUPER_MAGIC: smbMount}

func mountOf(path string) mount {
	var st unix.Statfs_t
	if unix.Statfs(path, &st) != nil {
		return otherMount
	}
	return mountsByMagic[uint32(st.Type)]
}
