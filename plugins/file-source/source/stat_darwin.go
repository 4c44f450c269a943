package source

import (
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

func originOf(f *os.File) (origin, error) {
	var st unix.Stat_t
	if err := unix.Fstat(int(f.Fd()), &st); err != nil {
		return origin{}, fmt.Errorf("stat %s: %w", f.Name(), err)
	}
	return origin{st.Ino, max(0, st.Btim.Nano())}, nil
}

func mountOf(string) mount { return otherMount }
