package source

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// rotationDirs are the directories in which rotation may have put the file at path:
// its own, and rotated_dir. Logs that share listings share these too.
func (r *reader) rotationDirs(path string, dirs lister) []string {
	own := filepath.Dir(behindLink(path))
	shared, ok := dirs.(listings)
	if !ok {
		return r.findRotationDirs(own)
	}
	d := shared.at(own)
	if d.rotationDirs == nil {
		d.rotationDirs = r.findRotationDirs(own)
	}
	return d.rotationDirs
}

func (r *reader) findRotationDirs(own string) []string {
	dirs := []string{own}
	for _, old := range r.oldDirs(own) {
		if old, ok := r.otherDir(old, own); ok {
			dirs = append(dirs, old)
		}
	}
	slices.Sort(dirs[1:])
	return slices.Compact(dirs) // one may be a link to another
}

func (r *reader) oldDirs(own string) []string {
	switch old := r.set.RotatedDir; {
	case old == "":
		return nil
	case filepath.IsAbs(old):
		return r.datedDirs("", old[1:])
	default:
		return r.datedDirs(own, old)
	}
}

// datedDirs fills in each * of a path below dir. Nothing is cleaned: .. leads elsewhere behind a link.
func (r *reader) datedDirs(dir, below string) (found []string) {
	if !strings.Contains(below, "*") {
		return []string{dir + "/" + below}
	}
	first, rest, _ := strings.Cut(below, "/")
	for _, name := range r.fillIn(dir, first) {
		found = append(found, r.datedDirs(dir+"/"+name, rest)...)
	}
	return found
}

func (r *reader) fillIn(dir, name string) (found []string) {
	before, after, dated := strings.Cut(name, "*")
	if !dated {
		return []string{name}
	}
	entries, err := os.ReadDir(dir + "/")
	if err != nil {
		r.warnOfRotatedDir(err)
	}
	for _, e := range entries {
		if date, ok := (affixes{before, after}).cut(e.Name()); ok && !e.Type().IsRegular() && isNumberOrDate(date) {
			found = append(found, e.Name())
		}
	}
	return found
}

// rotationsIn keeps apart the numbers of dated directories, each of which may count anew.
// One with a matching log of its own has that log's rotations.
func (r *reader) rotationsIn(dir, path string, dirs lister) []rotation {
	found := dirs.named(dir, r.familyOf(path))
	if len(found) == 0 || !strings.Contains(r.set.RotatedDir, "*") || dir == filepath.Dir(path) {
		return found
	}
	if r.isLog(filepath.Join(dir, filepath.Base(path))) {
		return nil
	}
	for i, c := range found {
		if !c.isDated() {
			found[i].label, found[i].unordered = dir+c.label, true
		}
	}
	return found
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
