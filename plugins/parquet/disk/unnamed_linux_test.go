package disk

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

// eachWayToCreate runs a test with a file "new" that is written and not synced.
func eachWayToCreate(t *testing.T, test func(t *testing.T, way string, d Dir, f File)) {
	for _, way := range []string{"named", "named by sync", "unnamed"} {
		t.Run(way, func(t *testing.T) {
			d, err := Local(t.TempDir(), false)
			noError(t, err)
			defer d.Close()
			if way != "named" {
				d = &unnamed{local: d.(*local), syncsUnnamed: way == "unnamed"}
			}
			f, err := d.Create("new")
			noError(t, err)
			defer f.Close()
			_, err = f.Write([]byte("new content"))
			noError(t, err)
			test(t, way, d, f)
		})
	}
}

func noError(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func holdsOnly(t *testing.T, d Dir, want ...string) {
	t.Helper()
	if got, err := d.List(); err != nil || !slices.Equal(got, want) {
		t.Fatalf("the directory has %q, want %q (%v)", got, want, err)
	}
	for _, name := range want {
		if b, err := os.ReadFile(filepath.Join(d.Path(), name)); string(b) != "new content" {
			t.Fatalf("%s has %q (%v)", name, b, err)
		}
	}
}

func TestUnfinishedFilesAreOutOfSight(t *testing.T) {
	eachWayToCreate(t, func(t *testing.T, way string, d Dir, f File) {
		if way != "named" {
			holdsOnly(t, d)
		}
		noError(t, f.Sync())
		if there, _ := d.Exists("new"); there != (way != "unnamed") {
			t.Errorf("has a name after Sync: %t", there)
		}
		if removed, err := d.RemoveStale("new"); removed || err != nil {
			t.Fatalf("taken for stale: %t, %v", removed, err)
		}
		noError(t, d.Link("new", "final"))
		if err := d.Link("new", "final"); !errors.Is(err, fs.ErrExist) {
			t.Errorf("link to a name that is taken: %v", err)
		}
		noError(t, d.Remove("new"), d.Sync())
		holdsOnly(t, d, "final")
	})
}

func TestReplaceKeepsModeAndTime(t *testing.T) {
	eachWayToCreate(t, func(t *testing.T, _ string, d Dir, f File) {
		old, then := filepath.Join(d.Path(), "old"), time.Unix(1e9, 0)
		noError(t, os.WriteFile(old, nil, 0o600), os.Chtimes(old, then, then), f.Sync(), d.Replace("new", "old"))
		holdsOnly(t, d, "old")
		if info, err := os.Stat(old); err != nil || info.Mode() != 0o600 || !info.ModTime().Equal(then) {
			t.Errorf("%v, %v", info, err)
		}
	})
}

func TestReplaceDoesNotBringBackWhatIsGone(t *testing.T) {
	eachWayToCreate(t, func(t *testing.T, _ string, d Dir, _ File) {
		from, to := filepath.Join(d.Path(), "new"), filepath.Join(d.Path(), "gone")
		for _, err := range []error{d.Replace("new", "gone"), exchange(from, to), renameOver(from, to)} {
			if !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("got %v", err)
			}
		}
		holdsOnly(t, d, "new")
	})
}
