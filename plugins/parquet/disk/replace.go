package disk

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// Replace exchanges the two names, since a plain rename would bring back a
// file that was pruned a moment ago.
func (l *local) Replace(from, to string) error {
	from, to = l.at(from), l.at(to)
	if err := copyAttributes(to, from); err != nil {
		return err
	}
	err := exchange(from, to)
	if errors.Is(err, syscall.EINVAL) || errors.Is(err, errors.ErrUnsupported) {
		return renameOver(from, to)
	}
	if err != nil {
		return &fs.PathError{Op: "replace", Path: to, Err: err}
	}
	_ = os.Remove(from) // a leftover is stale, and goes with the next cleaning
	return nil
}

// renameOver is the nearest thing on a file system that cannot exchange names.
func renameOver(from, to string) error {
	if _, err := os.Lstat(to); err != nil {
		return err
	}
	return os.Rename(from, to)
}

// copyAttributes keeps a file readable for the same people, and as old as it
// was for those who load what is new.
func copyAttributes(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	if st, ok := info.Sys().(*syscall.Stat_t); ok && os.Chown(to, int(st.Uid), int(st.Gid)) != nil {
		_ = os.Chown(to, -1, int(st.Gid)) // only root may give a file away
	}
	return errors.Join(os.Chmod(to, info.Mode().Perm()), os.Chtimes(to, time.Time{}, info.ModTime()))
}
