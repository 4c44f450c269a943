package source

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func rotatedInto(dir string) string { return logs + fmt.Sprintf(`,"rotated_dir":%q`, dir) }

func TestRotatedIntoAnotherDirectory(t *testing.T) {
	for name, c := range map[string]struct{ setting, to string }{
		"below":                 {"old", "disk/logs/old/a.log.1"},
		"beside, behind a link": {"../old", "disk/old/a.log-20260131"},
		"absolute":              {"/archive", "archive/a.log.1"},
		"under the same name":   {"old", "disk/logs/old/a.log"},
		"its own, renamed":      {"/disk/logs", "disk/logs/a.log.1"},
		"not moved after all":   {"/archive", "disk/logs/a.log.1"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "disk/logs/a.log", "one\n")
			for _, old := range []string{"disk/logs/old", "disk/old", "archive"} {
				must(t, os.Mkdir(filepath.Join(dir, old), 0o755))
			}
			must(t, os.Symlink("disk/logs", dir+"/logs"))
			if filepath.IsAbs(c.setting) {
				c.setting = dir + c.setting
			}
			h.open(dir+"/logs", rotatedInto(c.setting)).has("one")
			h.close()
			add(t, path, "last\n")
			move(t, dir, "disk/logs/a.log", c.to)
			put(t, dir, "disk/logs/a.log", "new\n")
			for range 2 {
				h.open(dir+"/logs", rotatedInto(c.setting)).has("one", "last", "new")
				h.close()
			}
			if contains(h.said(), "WARN") {
				t.Error(h.said())
			}
		})
	}
}

func TestRotatedDirThatIsTheLogsOwnIsListedOnce(t *testing.T) {
	scene(t, "by another name", func(t *testing.T, h *host, dir string) {
		put(t, dir, "logs/a.log", "")
		must(t, os.Symlink("logs", dir+"/link"))
		(&rotatedLog{t: t, h: h, dir: dir + "/link", old: "../logs"}).play("W+-WRWRW+")
	})
}

func TestFileThatIsNotKeptOpenIsFollowedIntoRotatedDir(t *testing.T) {
	scene(t, "while running", func(t *testing.T, h *host, dir string) {
		path := put(t, dir, "a.log", "one\n")
		must(t, os.Mkdir(dir+"/old", 0o755))
		h.tune = func(s *Source) { s.mostPins = 0 }
		h.open(dir, rotatedInto("old")).has("one")
		add(t, path, "last\n")
		move(t, dir, "a.log", "old/a.log.1")
		h.has("one", "last")
	})
}

func TestCopyInRotatedDirIsReadWhileRunning(t *testing.T) {
	scene(t, "with lines that no look has seen", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "one\n")
		must(t, os.Mkdir(dir+"/old", 0o755))
		h.open(dir, rotatedInto("old")).has("one")
		put(t, dir, "old/a.log.1", "one\nlast\n")
		put(t, dir, "a.log", "new\n")
		h.has("one", "last", "new")
	})
}

func TestUnreadableRotatedDirIsNamedOnce(t *testing.T) {
	for _, setting := range []string{"missing", "notes"} {
		scene(t, setting, func(t *testing.T, h *host, dir string) {
			put(t, dir, "notes", "no directory")
			put(t, dir, "a.log", "a\n")
			put(t, dir, "b.log", "b\n")
			h.open(dir, rotatedInto(setting)).has("a", "b")
			if strings.Count(h.said(), "rotated_dir cannot be read") != 1 || !contains(h.said(), dir+"/"+setting) {
				t.Errorf("want one warning that names it:\n%s", h.said())
			}
		})
	}
}

func TestRotatedDirIsNamedAgainForAnotherCause(t *testing.T) {
	scene(t, "missing, then no directory", func(t *testing.T, h *host, dir string) {
		put(t, dir, "a.log", "a\n")
		h.open(dir, rotatedInto("old")).has("a")
		put(t, dir, "old", "no directory")
		put(t, dir, "b.log", "b\n")
		if h.has("a", "b"); strings.Count(h.said(), "rotated_dir cannot be read") != 2 {
			t.Errorf("want two warnings:\n%s", h.said())
		}
	})
}
