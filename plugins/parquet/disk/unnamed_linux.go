package disk

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"sync"
	"sync/atomic"

	"golang.org/x/sys/unix"
)

// unnamed is a local directory whose new files have their names only in this
// process (O_TMPFILE). Some readers open even hidden files, and fail on one that
// is half written; and kill -9 leaves nothing behind.
type unnamed struct {
	*local
	// syncsUnnamed: fsync is known to work on a file that has no name. Btrfs,
	// for one, may skip it.
	syncsUnnamed bool
	files        sync.Map              // name to *unnamedFile
	failed       atomic.Pointer[error] // of an fsync in Link, for Sync to return
}

func withUnnamedFiles(l *local) Dir {
	var fs unix.Statfs_t
	known := unix.Fstatfs(int(l.dir.Fd()), &fs) == nil &&
		(fs.Type == unix.EXT4_SUPER_MAGIC || fs.Type == unix.XFS_SUPER_MAGIC || fs.Type == unix.TMPFS_MAGIC)
	if d := (&unnamed{local: l, syncsUnnamed: known}); d.works() {
		return d
	}
	return l
}

// works tries it out: a file system may lack O_TMPFILE, and a sandbox /proc.
func (d *unnamed) works() bool {
	name := ".twg-" + rand.Text() + ".tmp"
	f, err := d.Create(name)
	if err != nil {
		return false
	}
	defer f.Close()
	return f.(*unnamedFile).reveal() == nil && d.Remove(name) == nil
}

func (d *unnamed) Sub(name string) (Dir, error) {
	sub, err := d.local.Sub(name)
	if err != nil {
		return nil, err
	}
	return withUnnamedFiles(sub.(*local)), nil
}

// Create locks the file, in case it gets its name after all.
func (d *unnamed) Create(name string) (File, error) {
	file, err := os.OpenFile(d.path, os.O_RDWR|unix.O_TMPFILE, 0o644)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(file.Fd()), unix.LOCK_EX|unix.LOCK_NB); err != nil {
		file.Close()
		return nil, fmt.Errorf("lock a new file in %s: %w", d.path, err)
	}
	f := &unnamedFile{file, d, name}
	d.files.Store(name, f)
	return f, nil
}

func (d *unnamed) Link(from, to string) error {
	found, ok := d.files.Load(from)
	if !ok {
		return d.local.Link(from, to)
	}
	f := found.(*unnamedFile)
	if err := f.link(to); err != nil {
		return err
	}
	// Without a journal, the directory's fsync would leave the link count at 0.
	if err := f.File.Sync(); err != nil {
		d.failed.Store(&err)
	}
	return nil
}

func (d *unnamed) Sync() error {
	if err := d.failed.Load(); err != nil {
		return *err
	}
	return d.local.Sync()
}

func (d *unnamed) Remove(name string) error {
	if _, ok := d.files.LoadAndDelete(name); ok {
		return nil
	}
	return d.local.Remove(name)
}

// Replace has to name the file for a moment: only a name can be renamed.
func (d *unnamed) Replace(from, to string) error {
	found, ok := d.files.Load(from)
	if !ok {
		return d.local.Replace(from, to)
	}
	f := found.(*unnamedFile)
	if err := f.reveal(); err != nil {
		return err
	}
	return errors.Join(d.local.Replace(from, to), f.File.Sync())
}

type unnamedFile struct {
	*os.File
	dir  *unnamed
	name string
}

// Sync writes the bulk while nobody sees the file, even where it takes a name
// and a second fsync to be sure of it.
func (f *unnamedFile) Sync() error {
	if err := f.File.Sync(); err != nil || f.dir.syncsUnnamed {
		return err
	}
	if err := f.reveal(); err != nil {
		return err
	}
	return f.File.Sync()
}

// reveal gives the file its name in the directory, unless it has it.
func (f *unnamedFile) reveal() error {
	if _, ok := f.dir.files.LoadAndDelete(f.name); !ok {
		return nil
	}
	return f.link(f.name)
}

// link refuses a directory that has taken the place of the file's own.
func (f *unnamedFile) link(to string) error {
	if held := f.dir.dir; held != nil {
		if err := f.dir.same(held, ""); err != nil {
			return err
		}
	}
	if err := unix.Linkat(unix.AT_FDCWD, f.procPath(), unix.AT_FDCWD, f.dir.at(to), unix.AT_SYMLINK_FOLLOW); err != nil {
		return &os.PathError{Op: "link", Path: f.dir.at(to), Err: err}
	}
	return nil
}

func (f *unnamedFile) procPath() string { return fmt.Sprintf("/proc/self/fd/%d", f.Fd()) }
