package source

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// Some programs never rename a log. They begin app-2026-02-01.log and compress the file before
// it, whose name does not come back. Logs whose names differ only in a date, and numbers behind it, are a series.

var dated = regexp.MustCompile(`20\d\d[._-]?` + month + `[\d._T-]*`)

// seriesOf is empty for a name that is of none.
func seriesOf(name string) string {
	dir, base := path.Split(name)
	if !strings.HasSuffix(base, ".log") || !dated.MatchString(base) {
		return ""
	}
	return dir + dated.ReplaceAllString(base, "*")
}

// seriesLineages returns the archives of each series that has one of these new files,
// unless all of them are accounted for.
func (s *scanner) seriesLineages(added []*place, dirs listings) (found []*lineage) {
	byDir := map[string]map[string][]rotation{}
	for _, p := range added {
		series, dir := seriesOf(p.name), path.Dir(p.name)
		if series == "" {
			continue
		}
		if byDir[dir] == nil {
			byDir[dir] = s.archivesBySeries(dir, dirs.of(s.root.join(dir)))
		}
		if l := s.seriesLineage(p, byDir[dir][series]); s.hasNews(p, l) {
			found = append(found, l)
		}
		delete(byDir[dir], series)
	}
	return found
}

func (s *scanner) archivesBySeries(dir string, entries []os.DirEntry) map[string][]rotation {
	found := map[string][]rotation{}
	for _, e := range entries {
		if !content.Compressed(e.Name()) {
			continue
		}
		name := path.Join(dir, e.Name())
		if series := seriesOf(plainName(name)); series != "" && s.isOrphan(name) {
			if info, err := e.Info(); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
				found[series] = append(found[series], rotation{path: s.root.join(name), seen: seenAs(info)})
			}
		}
	}
	return found
}

// isOrphan reports whether an archive is all that is left of a matching file, and is not read otherwise.
func (s *scanner) isOrphan(name string) bool {
	log := s.root.join(plainName(name))
	if !s.root.matches(log) || s.root.matches(s.root.join(name)) {
		return false
	}
	return !exists(log) && s.logOf(name) == ""
}

func (s *scanner) seriesLineage(p *place, archives []rotation) *lineage {
	l := &lineage{name: p.name, live: p.file}
	slices.SortStableFunc(archives, newerFirst)
	for _, c := range slices.Backward(archives[:min(len(archives), recentRotations)]) {
		log := path.Join(path.Dir(p.name), plainName(path.Base(c.path)))
		l.past = append(l.past, newAncestor(c, nil, s.archiveAs(log, c)))
	}
	return l
}

// hasNews spares the sink a question at each rotation.
func (s *scanner) hasNews(p *place, l *lineage) bool {
	if len(l.past) == 0 {
		return false
	}
	series := seriesOf(p.name)
	if heads := s.series[series]; heads != nil {
		return heads.note(l.heads()...)
	}
	s.series[series] = new(recentHeads(l.heads()))
	return slices.ContainsFunc(l.past, func(a ancestor) bool { return !a.isArchive() || !s.table.followsLogOf(a.archive) })
}

func (t *table) followsLogOf(archive *file) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.beginsLikeAnElder(archive)
}

// noteHead says that a stream is read from its own file.
func (s *scanner) noteHead(p *place) {
	p.heads.note(p.file.stream)
	if heads := s.series[seriesOf(p.name)]; heads != nil {
		heads.note(p.file.stream)
	}
}
