package source

import (
	"errors"
	"os"
	"path/filepath"
	"syscall"
)

// rotationDirs are the directories in which rotation may have put the file at path:
// its own, and rotated_dir.
func (r *reader) rotationDirs(path string) []string {
	own, old := filepath.Dir(behindLink(path)), r.set.RotatedDir
	if old == "" {
		return []string{own}
	}
	if !filepath.IsAbs(old) {
		old = own + "/" + old // not cleaned: .. leads elsewhere behind a link
	}
	if old, ok := r.otherDir(old, own); ok {
		return []string{own, old}
	}
	return []string{own}
}

// otherDir resolves old, and reports whether it can be listed and is not own.
func (r *reader) otherDir(old, own string) (string, bool) {
	info, err := statReadable(old)
	if err == nil {
		old, err = filepath.EvalSymlinks(old)
	}
	if err != nil {
		r.warnOfRotatedDir(err)
		return "", false
	}
	ownInfo, err := os.Stat(own)
	return old, err != nil || !os.SameFile(info, ownInfo)
}

// statReadable fails unless dir is a directory that may be listed and entered.
func statReadable(dir string) (os.FileInfo, error) {
	f, err := os.Open(dir + "/.")
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return f.Stat()
}

// warnOfRotatedDir names each cause once. A directory that rotation has yet to make must
// not use up the warning for one that may not be read.
func (r *reader) warnOfRotatedDir(err error) {
	cause, _ := errors.AsType[syscall.Errno](err)
	if _, said := r.rotatedDirErrors.LoadOrStore(cause, true); !said {
		r.log.Warn("rotated_dir cannot be read, so lines may be lost if a log is rotated into it; check the setting, and that this user may read the directory", "error", err)
	}
}
