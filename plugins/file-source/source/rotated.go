package source

import (
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// rotation is a file whose name says that it once was another.
type rotation struct {
	path  string
	label string // the number or date in its name, with the separator before
	// unordered: the label does not tell which rotation is the newer.
	unordered bool
	seen
}

// mayFollow reports whether r is newer than o by its time or by its name. Neither
// can be trusted alone: a late writer touches an old file, and some programs count up.
func (r rotation) mayFollow(o rotation) bool {
	if r.isDated() && o.isDated() || r.number() >= 0 && o.number() >= 0 {
		return r.mtime.After(o.mtime) || r.isNamedAfter(o)
	}
	return r.mtime.After(o.mtime) || r.path != o.path && r.mtime.Equal(o.mtime)
}

// isNamedAfter reports whether r has a later date than o, or a lower number.
func (r rotation) isNamedAfter(o rotation) bool {
	if r.isDated() && o.isDated() {
		return slices.Compare(r.dateFields(), o.dateFields()) > 0
	}
	return 0 <= r.number() && r.number() < o.number()
}

// dateFields pads all but the first, which may have any precision, so that 2026-01-31.10 sorts after 2026-01-31.9.
func (r rotation) dateFields() []string {
	fields := strings.FieldsFunc(r.label, func(c rune) bool { return c < '0' || c > '9' })
	for i := 1; i < len(fields); i++ {
		fields[i] = fmt.Sprintf("%020s", fields[i])
	}
	return fields
}

func pathsOf(rotations []rotation) (paths []string) {
	for _, r := range rotations {
		paths = append(paths, r.path)
	}
	return paths
}

func (r rotation) isDated() bool { return !r.unordered && len(r.label) >= len("-260131") }

// number is the 2 of app.log.2, or -1.
func (r rotation) number() int {
	if n, err := strconv.Atoi(strings.TrimLeft(r.label, ".-")); err == nil && !r.isDated() && !r.unordered {
		return n
	}
	return -1
}

// rotationsOf returns a file's rotations, the one written last first. It leaves out
// those that the pattern matches: they are read anyway.
func (r *reader) rotationsOf(name string, dirs lister) (found []rotation) {
	r.pulse.beat()
	path := filepath.Clean(behindLink(name))
	for _, dir := range r.rotationDirs(path, dirs) {
		found = append(found, r.rotationsIn(dir, path, dirs)...)
		found = append(found, formerTargets(name, path, dir, dirs)...)
	}
	found = slices.DeleteFunc(found, func(o rotation) bool { return o.path == path || r.root.matches(o.path) || r.isOfNamesake(name, o) })
	slices.SortStableFunc(found, newerFirst)
	return found
}

func newerFirst(a, b rotation) int {
	switch {
	case !a.mtime.Equal(b.mtime):
		return b.mtime.Compare(a.mtime)
	case a.isNamedAfter(b):
		return -1
	case b.isNamedAfter(a):
		return 1
	}
	return 0
}
