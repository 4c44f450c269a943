package source

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// behindLink is where a symbolic link leads; of anything else, its path.
func behindLink(path string) string {
	if _, err := os.Readlink(path); err == nil {
		if target, err := filepath.EvalSymlinks(path); err == nil {
			return target
		}
	}
	return path
}

// formerTargets are the files in dir with an earlier date, where a link such as app.log
// leads to app.log.20260131. Later ones may not be published yet.
func formerTargets(link, target, dir string, dirs lister) []rotation {
	if link == target || !strings.HasSuffix(link, "log") { // an earlier export may be withheld, or outdated
		return nil
	}
	var now rotation
	if now.label, _ = labelOf(filepath.Base(target), filepath.Base(link)); !now.isDated() {
		return nil
	}
	return slices.DeleteFunc(dirs.named(dir, family{log: filepath.Base(link)}), func(o rotation) bool { return !now.isNamedAfter(o) })
}

var errDangling = errors.New("which does not exist here")

// visitMissing is for a name that has just gone, or a link that leads nowhere.
func (r root) visitMissing(name string, v visitor) error {
	if target, err := os.Readlink(r.join(name)); err == nil {
		return v.unusable(name, fmt.Errorf("%s is a link to %s, %w", r.join(name), target, errDangling))
	}
	return nil
}

// warnOfLink says if a new stream's file is read under its own name too.
func (s *scanner) warnOfLink(name string) {
	if s.set.Topic != "" && !s.set.byName() {
		return
	}
	link := s.root.join(name)
	if target := behindLink(link); target != link && s.root.matches(target) {
		s.log.Warn("the pattern matches a link and its target, so each line is delivered twice; let it match only one", "link", link, "target", target)
	}
}
