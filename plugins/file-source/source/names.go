package source

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const (
	compression = `(?:\.(?:gz|zst|bz2))?`
	month       = `(?:0\d|1[0-2])`
)

var (
	// rotationSuffix is what rotation appends to a name: .1, -20260131, .2.gz, .gz.
	rotationSuffix = regexp.MustCompile(`(?i)^([.-]\d[\d._T-]*|\.old)?` + compression + `$`)
	// rotationInfix is a date before the extension: -2026-01-31.log. Other names may be those of
	// files in their own right: app-1.log of another program, orders-20260131.csv of an export.
	rotationInfix = regexp.MustCompile(`^([._-]20\d\d(?:[._-]` + month + `|` + month + `[0-3]\d)[\d._T-]*)\.log` + compression + `$`)
)

// matchesRotated reports whether a pattern is one like app.log*.
func matchesRotated(pattern string) bool { return strings.HasSuffix(pattern, "log*") }

// labelOf reports whether name is log's, or that of one of its rotations.
func labelOf(name, log string) (label string, ok bool) {
	if rest, ok := strings.CutPrefix(name, log); ok {
		if parts := rotationSuffix.FindStringSubmatch(rest); parts != nil {
			return parts[1], true
		}
	}
	if stem, ok := strings.CutSuffix(log, ".log"); ok && strings.HasPrefix(name, stem) {
		if parts := rotationInfix.FindStringSubmatch(name[len(stem):]); parts != nil {
			return parts[1], true
		}
	}
	return "", false
}

// namedAmong returns a log and its rotations from a listing, and whether all of those are still there.
func namedAmong(entries []os.DirEntry, dir, log string) (found []rotation, all bool) {
	all = true
	for _, e := range candidates(entries, log) {
		label, ok := labelOf(e.Name(), log)
		if !ok {
			continue
		}
		path := filepath.Join(dir, e.Name())
		if info, err := os.Lstat(path); err != nil { // e.Info may be as old as the listing
			all = false
		} else if info.Mode().IsRegular() {
			found = append(found, rotation{path, label, seenAs(info)})
		}
	}
	return found, all
}

// candidates narrows a listing down to the names that begin as a log's rotations do.
func candidates(entries []os.DirEntry, log string) []os.DirEntry {
	found := withPrefix(entries, log)
	if stem, ok := strings.CutSuffix(log, ".log"); ok {
		for _, century := range []string{"-20", ".20", "_20"} {
			found = append(found, withPrefix(entries, stem+century)...)
		}
	}
	return found
}

func withPrefix(sorted []os.DirEntry, prefix string) []os.DirEntry {
	from, _ := slices.BinarySearchFunc(sorted, prefix, func(e os.DirEntry, name string) int { return strings.Compare(e.Name(), name) })
	to := from
	for to < len(sorted) && strings.HasPrefix(sorted[to].Name(), prefix) {
		to++
	}
	return sorted[from:to:to]
}

// logsOf are the names of which name may be a rotation.
func logsOf(name string) (logs []string) {
	for i, c := range name {
		if c != '.' && c != '-' && c != '_' {
			continue
		}
		if rotationSuffix.MatchString(name[i:]) {
			logs = append(logs, name[:i])
		} else if rotationInfix.MatchString(name[i:]) {
			logs = append(logs, name[:i]+".log")
		}
	}
	return logs
}

// warnOfRepeats says, once for each log, that the pattern matches its rotations.
func (s *scanner) warnOfRepeats() {
	for _, name := range s.added {
		s.warnOfLink(name)
		if s.set.Topic != "" && strings.HasSuffix(name, ".log") {
			continue // renamed, and so the same stream
		}
		for _, log := range logsOf(name) {
			if live := s.places[log]; live != nil && !live.warned {
				live.warned = true
				s.log.Warn("the pattern matches a file and what looks like its rotated copy, so lines may be delivered again after each rotation; let it match the live file only, unless the program writes to both names", "file", log, "copy", name)
			}
		}
	}
	s.added = nil
}
