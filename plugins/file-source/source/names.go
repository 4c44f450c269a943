package source

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/twg-io/twg/plugins/file-source/content"
)

const (
	compression = `(?:\.(?:gz|zst|bz2|xz|lz4|zip))?`
	month       = `(?:0\d|1[0-2])`
	yearFirst   = `20\d\d(?:[._-]` + month + `|` + month + `[0-3]\d)`
)

var (
	// rotationSuffix is what rotation appends to a name: .1, -20260131, .2.gz, .gz.
	rotationSuffix = regexp.MustCompile(`(?i)^([.-]\d[\d._T-]*|\.old)?` + compression + `$`)
	// rotationInfix is a date before the extension: -2026-01-31.log. Other names may be those of
	// files in their own right: app-1.log of another program, orders-20260131.csv of an export.
	rotationInfix = regexp.MustCompile(`^([._-]` + yearFirst + `[\d._T-]*)\.log` + compression + `$`)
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

// logsOf are the names of which name may be a rotation.
func (r *reader) logsOf(name string) []string {
	logs := r.template.logsOf(name)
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

// logOf is the matching file of which name is a rotation; empty if there is none.
func (s *scanner) logOf(name string) string {
	for _, log := range s.logsOf(name) {
		if s.places[log] != nil {
			return log
		}
	}
	return ""
}

// warnOfRepeats says, once for each log, that the pattern matches its rotations.
func (s *scanner) warnOfRepeats() {
	for _, name := range s.added {
		s.warnOfLink(name)
		for _, log := range s.logsOf(name) {
			if live := s.places[log]; live != nil && !live.warned && !s.keepsItsStream(name, log) {
				live.warned = true
				s.log.Warn("the pattern matches a file and what looks like its rotated copy, so lines may be delivered again after each rotation; let it match the live file only, unless the program writes to both names", "file", log, "copy", name)
			}
		}
	}
	s.added = nil
}

// refuseRepeat keeps a log's xz, zip and lz4 rotations bad files where those are skipped. A pipeline may rely on that to
// read each line once, although its pattern matches them. A log may be missing just now, or never return if it is dated.
func (s *scanner) refuseRepeat(name string, in *content.Reader) error {
	if s.set.OnBadFile != "skip" || !in.Latecomer() {
		return nil
	}
	for _, log := range s.logsOf(name) {
		if at := s.root.join(log); s.isLog(at) || path.Ext(log) == ".log" && s.root.matches(at) {
			return fmt.Errorf("it looks like a compressed copy of %s, whose lines it would repeat; "+
				"let the pattern match either the plain or the compressed files, or set on_bad_file = \"fail\" to read both", log)
		}
	}
	return nil
}

// keepsItsStream reports whether name is log renamed, under a topic. A copy is made after its log.
func (s *scanner) keepsItsStream(name, log string) bool {
	if s.set.Topic == "" || s.set.byName() || path.Ext(name) != path.Ext(log) || content.Compressed(name) {
		return false
	}
	own, _ := originAt(s.root.join(name))
	live, _ := originAt(s.root.join(log))
	return own.born <= live.born
}
