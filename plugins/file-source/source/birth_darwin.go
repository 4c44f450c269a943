package source

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// birth is a file's inode and when it was made, in nanoseconds; 0 where the
// file system does not tell.
func birth(f *os.File) (inode uint64, born int64, err error) {
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil {
		return 0, 0, fmt.Errorf("stat %s: %w", f.Name(), err)
	}
	return st.Ino, max(0, st.Btim.Nano()), nil
}
