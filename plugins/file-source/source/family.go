package source

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// tellsOrder reports whether a label is a small number, or a date with the year first.
var tellsOrder = regexp.MustCompile(`^(?:\d{1,5}$|` + yearFirst + `)`).MatchString

// family is the names of a log and its rotations.
type family struct {
	log    string
	custom *affixes // from rotated_name
}

// among returns the family's files from a listing, and whether all of those are still there.
func (f family) among(entries []os.DirEntry, dir string) (found []rotation, all bool) {
	all = true
	for _, e := range f.candidates(entries) {
		r, ok := f.member(e.Name())
		if !ok {
			continue
		}
		r.path = filepath.Join(dir, e.Name())
		if info, err := os.Lstat(r.path); err != nil { // e.Info may be as old as the listing
			all = false
		} else if r.seen = seenAs(info); info.Mode().IsRegular() {
			found = append(found, r)
		}
	}
	return found, all
}

// member returns what a name says about its file.
func (f family) member(name string) (rotation, bool) {
	if f.custom != nil {
		if label, ok := f.custom.cut(name); ok && isNumberOrDate(label) {
			return rotation{label: "." + label, unordered: !tellsOrder(label)}, true
		}
	}
	label, ok := labelOf(name, f.log)
	return rotation{label: label}, ok
}

// candidates narrows a listing down to the names that begin as the family's do.
func (f family) candidates(entries []os.DirEntry) []os.DirEntry {
	found := withPrefix(entries, f.log)
	if stem, ok := strings.CutSuffix(f.log, ".log"); ok {
		for _, century := range []string{"-20", ".20", "_20"} {
			found = append(found, withPrefix(entries, stem+century)...)
		}
	}
	if f.custom == nil {
		return found
	}
	found = slices.DeleteFunc(slices.Clone(found), func(e os.DirEntry) bool { return strings.HasPrefix(e.Name(), f.custom.prefix) })
	return append(found, withPrefix(entries, f.custom.prefix)...)
}

func withPrefix(sorted []os.DirEntry, prefix string) []os.DirEntry {
	from, _ := slices.BinarySearchFunc(sorted, prefix, func(e os.DirEntry, name string) int { return strings.Compare(e.Name(), name) })
	to := from
	for to < len(sorted) && strings.HasPrefix(sorted[to].Name(), prefix) {
		to++
	}
	return sorted[from:to:to]
}

func (r *reader) familyOf(path string) family {
	log := filepath.Base(path)
	return family{log, r.template.around(log)}
}

// isOfNamesake reports whether c fits a longer name beside the log at path: app-2-1.log is of app-2.log, not app.log.
// Behind a link, c may also be that other log itself.
func (r *reader) isOfNamesake(path string, c rotation) bool {
	dir, own := filepath.Split(path)
	name := filepath.Base(c.path)
	logs := r.template.logsOf(name)
	return slices.ContainsFunc(logs, func(log string) bool { return len(log) > len(own) && r.isLog(dir+log) }) ||
		len(logs) > 0 && r.isLog(dir+name) && behindLink(dir+name) == c.path
}

func (r *reader) isLog(path string) bool { return r.root.matches(path) && exists(path) }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
