package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
)

func TestAReleasedDirectoryNoticesThatItIsGone(t *testing.T) {
	path := filepath.Join(t.TempDir(), "table")
	d, err := Local(path, true)
	if err != nil {
		t.Fatal(err)
	}
	Release(d)
	put(t, d, "a", "x")
	if err := errors.Join(d.Sync(), os.Rename(path, path+".old")); err != nil {
		t.Fatal(err)
	}
	if err := d.Sync(); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("gone: %v", err)
	}
	if err := d.Close(); err != nil {
		t.Error(err)
	}
}
