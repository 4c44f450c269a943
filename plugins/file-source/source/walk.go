package source

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"
	"syscall"
)

// readDir lists a directory, in the order of names.
type readDir func(path string) ([]fs.DirEntry, error)

// root is where files are looked for.
type root struct {
	dir     string
	pattern pattern
	readDir readDir
}

// newRoot takes a path that may be a file's.
func newRoot(set *Settings, read readDir) root {
	if info, err := os.Stat(set.Path); err == nil && !info.IsDir() {
		dir, name := filepath.Split(set.Path)
		return root{dir: filepath.Clean(dir), pattern: pattern{escape(name)}, readDir: read}
	}
	return root{dir: set.Path, pattern: newPattern(set.Pattern), readDir: read}
}

// escape makes a pattern that matches one name.
func escape(name string) string {
	var out []byte
	for i := range len(name) {
		switch name[i] {
		case '*', '?', '[', '\\':
			out = append(out, '\\')
		}
		out = append(out, name[i])
	}
	return string(out)
}

func (r root) join(name string) string { return filepath.Join(r.dir, filepath.FromSlash(name)) }

// visitor is told what a walk comes by.
type visitor interface {
	// found is called for a regular file that matches, or that a matching link
	// leads to.
	found(name string, s seen) error
	// unusable is called for a name that matches and leads to no regular file.
	unusable(name string, why error) error
	// closed is called for a directory below the root that may not be read.
	closed(name string, err error)
}

// walk goes through the files in the order of names. Directories that vanish
// meanwhile are left out; linked ones are not entered.
func (r root) walk(ctx context.Context, v visitor) error { return r.walkDir(ctx, "", v) }

func (r root) walkDir(ctx context.Context, dir string, v visitor) error {
	entries, err := r.readDir(r.join(dir))
	switch {
	case dir != "" && errors.Is(err, fs.ErrNotExist):
		return nil
	case dir != "" && errors.Is(err, fs.ErrPermission):
		v.closed(dir, err) // others can be read
		return nil
	case err != nil:
		return fmt.Errorf("list files: %w", err)
	}
	for _, e := range entries {
		if err := ctx.Err(); err != nil {
			return err
		}
		name := path.Join(dir, e.Name())
		switch {
		case e.IsDir() && r.pattern.dir(name):
			err = r.walkDir(ctx, name, v)
		case !e.IsDir() && r.pattern.file(name):
			err = r.visit(name, v)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r root) visit(name string, v visitor) error {
	info, err := os.Stat(r.join(name))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return r.visitMissing(name, v)
	case err == nil && info.IsDir():
		return nil
	case err != nil:
		return v.unusable(name, err)
	case !info.Mode().IsRegular():
		return v.unusable(name, fmt.Errorf("%s is a pipe (FIFO), socket or device, which cannot be read again after a crash; write to a file, or use socket-source", r.join(name)))
	}
	return v.found(name, seenAs(info))
}

// matches reports whether a walk would find the file at path.
func (r root) matches(path string) bool {
	name, err := filepath.Rel(r.dir, path)
	return err == nil && !strings.HasPrefix(name, "../") && r.pattern.file(filepath.ToSlash(name))
}

func seenAs(info fs.FileInfo) seen {
	s := seen{size: info.Size(), mtime: info.ModTime()}
	if st, ok := info.Sys().(*syscall.Stat_t); ok {
		s.device, s.inode = uint64(st.Dev), st.Ino //nolint:unconvert // Dev is narrower on darwin
		s.access = [3]uint32{uint32(info.Mode()), st.Uid, st.Gid}
	}
	return s
}
