package linklog

import (
	"io/fs"
	"syscall"
	"testing"

	"github.com/twg-io/twg/plugins/parquet/disk"
)

// bucket has no links, and stores a file when it is closed, even one that was removed.
type bucket struct {
	disk.Dir
	stored map[string]bool
}

type upload struct {
	disk.File
	finish func()
}

func (u upload) Close() error { u.finish(); return nil }

func (b bucket) Create(name string) (disk.File, error) {
	return upload{finish: func() { b.stored[name] = true }}, nil
}

func (bucket) Link(string, string) error { return syscall.EPERM }

func (b bucket) Remove(name string) error {
	if !b.stored[name] {
		return fs.ErrNotExist
	}
	delete(b.stored, name)
	return nil
}

func TestProbeLeavesNothingInABucket(t *testing.T) {
	b := bucket{stored: map[string]bool{}}
	if err := Probe(b); err == nil || len(b.stored) > 0 {
		t.Errorf("%v; left %v", err, b.stored)
	}
}
