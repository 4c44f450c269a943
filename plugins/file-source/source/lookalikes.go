package source

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// app.1.log may be a rotation of app.log, or another program's log. Only the user can tell.

var (
	isArchiveDir = regexp.MustCompile(`(?i)^(?:old|archive[ds]?|rotated)$`).MatchString
	isDatedDir   = regexp.MustCompile(`^` + yearFirst + `[\d._T-]*$`).MatchString
)

// warnOfLookalikes goes through each directory that has a new log.
func (s *scanner) warnOfLookalikes() {
	dirs := map[string][]string{}
	for _, p := range s.places {
		if !p.surveyed {
			dir := path.Dir(p.name)
			p.surveyed, dirs[dir] = true, append(dirs[dir], p.name)
			s.warnOfUnexpanded(p.name)
		}
	}
	for dir, logs := range dirs {
		s.warnOfUnexpandedSeries(dir, logs)
	}
	if s.set.comparesAll() {
		return
	}
	for dir := range dirs {
		for setting, old := range s.likelyDirs(dir) {
			s.warnOfLookalikesIn(old, dir, setting)
		}
	}
}

// likelyDirs are where the rotations of dir's logs may be, by the rotated_dir that they need.
func (s *scanner) likelyDirs(dir string) map[string]string {
	found := map[string]string{"": dir}
	for _, e := range s.listed.of(s.root.join(dir)) {
		switch name := e.Name(); {
		case !e.IsDir():
		case isDatedDir(name):
			found["*"] = path.Join(dir, name) // the latest
		case isArchiveDir(name):
			found[name] = path.Join(dir, name)
		}
	}
	return found
}

func (s *scanner) warnOfLookalikesIn(old, dir, setting string) {
	for _, e := range s.listed.of(s.root.join(old)) {
		s.pulse.beat()
		if name := path.Join(old, e.Name()); e.Type().IsRegular() && s.places[name] == nil {
			s.warnOfLookalike(name, dir, setting)
		}
	}
}

func (s *scanner) warnOfLookalike(name, dir, rotatedDir string) {
	log, rotatedName := s.likelyLog(path.Join(dir, unexpanded.ReplaceAllString(path.Base(name), "")))
	advice := s.adviceOn(name, rotatedName, rotatedDir)
	if log != "" && advice != "" && !slices.Contains(s.advised, advice) && s.isRetired(name, log) {
		s.advise(advice, log, name)
	}
}

// advise gives each advice once.
func (s *scanner) advise(advice, log, name string) {
	if slices.Contains(s.advised, advice) {
		return
	}
	s.advised = append(s.advised, advice)
	s.log.Warn("a file looks like a rotation that twg does not read; if it is one, lines are lost when the log rotates while twg is stopped: "+advice,
		"file", log, "rotated", name)
}

func (s *scanner) adviceOn(name, rotatedName, rotatedDir string) string {
	var steps []string
	if unexpanded.MatchString(name) && rotatedName+rotatedDir != "" { // or else it is warnOfUnexpanded's
		steps = append(steps, compressOtherwise)
	}
	if rotatedDir != "" && s.set.RotatedDir == "" {
		steps = append(steps, "set rotated_dir to "+rotatedDir)
	}
	if rotatedName != "" {
		steps = append(steps, "set rotated_name to "+rotatedName)
	}
	return strings.Join(steps, " and ")
}

// likelyLog returns the log, if any, of which name may be a rotation, and the rotated_name that it would need.
func (s *scanner) likelyLog(name string) (log, rotatedName string) {
	if log := s.logOf(name); log != "" {
		return log, ""
	}
	log, rotatedName = s.guessLog(name)
	if _, known := s.familyOf(log).member(path.Base(name)); known {
		return log, ""
	}
	return log, rotatedName
}

// guessLog takes a number or date from before the extension.
func (s *scanner) guessLog(name string) (log, rotatedName string) {
	ext := path.Ext(plainName(name))
	for _, separator := range []string{".", "-", "_", ""} {
		for _, log := range (&template{middle: separator, tail: ext, ext: ext}).logsOf(name) {
			if ext != "" && s.places[log] != nil && seriesOf(log) == "" {
				return log, "{stem}" + separator + "*" + ext
			}
		}
	}
	return "", ""
}

// isRetired reports whether a file is compressed, has not been written to since log was made, or may be its copy.
func (s *scanner) isRetired(name, log string) bool {
	if content.Compressed(name) || unexpanded.MatchString(name) {
		return true
	}
	made, _ := originAt(s.root.join(log))
	info, err := os.Lstat(s.root.join(name))
	if err != nil || info.Size() == 0 {
		return false
	}
	return info.ModTime().UnixNano() <= made.born || s.wasWrittenAtOnce(name, info) && !info.ModTime().After(s.places[log].seen.mtime)
}

func (s *scanner) wasWrittenAtOnce(name string, info os.FileInfo) bool {
	made, _ := originAt(s.root.join(name))
	return info.ModTime().Sub(time.Unix(0, made.born)) < copyTime
}
