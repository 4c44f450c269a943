package disk

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// Sub implements Dir.
func (l *local) Sub(name string) (Dir, error) { return Local(l.at(name), true) }

// maxNote bounds what is read of a lock's note.
const maxNote = 4096

// Lock locks a file (flock), which stays when the lock ends. The kernel drops
// the lock with the process.
func (l *local) Lock(name string, note []byte) (io.Closer, []byte, error) {
	f, writable, err := openLock(l.at(name), len(note) > 0)
	if err != nil {
		return nil, nil, err
	}
	err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		defer f.Close()
		holder, err := readNote(f)
		return nil, holder, err
	}
	if err == nil && writable {
		err = writeNote(f, note)
	}
	if err != nil {
		f.Close()
		return nil, nil, fmt.Errorf("lock %s: %w", l.at(name), err)
	}
	return f, nil, nil
}

// openLock makes do with reading a file that another user has left, as a prune under
// sudo does, unless there is a note to write.
func openLock(path string, hasNote bool) (f *os.File, writable bool, err error) {
	f, err = os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o644)
	if errors.Is(err, fs.ErrPermission) && !hasNote {
		if f, err := os.Open(path); err == nil {
			return f, false, nil
		}
	}
	return f, true, err
}

// noteAttribute holds a lock's note where the file system allows it. The file
// then stays empty, and readers of the directory skip it.
const noteAttribute = "user.twg.holder"

func writeNote(f *os.File, note []byte) error {
	if err := f.Truncate(0); err != nil {
		return err
	}
	if unix.Fsetxattr(int(f.Fd()), noteAttribute, note, 0) == nil {
		return nil
	}
	_, err := f.WriteAt(note, 0)
	return err
}

func readNote(f *os.File) ([]byte, error) {
	note, err := io.ReadAll(io.LimitReader(f, maxNote))
	if err == nil && len(note) == 0 {
		buf := make([]byte, maxNote)
		if n, err := unix.Fgetxattr(int(f.Fd()), noteAttribute, buf); err == nil {
			note = buf[:n]
		}
	}
	return note, err
}
