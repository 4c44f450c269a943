package source

import (
	"slices"
	"strings"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// doubt is what a lineage leaves unread.
type doubt struct {
	name   string
	unread []rotation // the sink may lack them
	// twins are copies that begin like the live log, at which the sink had witness.
	twins   []rotation
	witness content.Witness
}

func (l *lineage) doubt() doubt {
	d := doubt{name: l.name, unread: l.doubtful()}
	if l.live == nil || !l.live.begun {
		return d
	}
	d.witness = l.live.resumed
	for _, a := range slices.Backward(l.past) {
		twin := a.copied && a.file != nil && headOf(a.file.stream) == headOf(l.live.stream)
		if twin && !a.begun() && a.size > d.witness.End && !slices.Contains(d.unread, a.rotation) {
			d.twins = append(d.twins, a.rotation)
		}
	}
	return d
}

// doubtful lists the rotations that are not read although the sink may lack them.
func (l *lineage) doubtful() (unread []rotation) {
	known := slices.ContainsFunc(l.past, ancestor.begun)
	if !known && l.live != nil && l.live.begun {
		return nil // they were named when the live file was new
	}
	for _, a := range slices.Backward(l.past) {
		if !a.begun() && (!known || l.follows(a, ancestor.begun)) && (a.passed || !l.missed(a)) {
			unread = append(unread, a.rotation)
		}
	}
	return unread
}

// warnOfMissed names the doubtful rotations of each log whose streams have all started.
func (r *reader) warnOfMissed() {
	for _, d := range r.table.takeDoubts() {
		unread := append(d.unread, r.hiddenCuts(d)...)
		r.warnOfUnread(d.name, pathsOf(slices.DeleteFunc(unread, newLayout(r.set).isBare)))
	}
}

// hiddenCuts are the twins that hold all that was delivered, if the log does too. A cut
// does not show where the sink has no more of a log than its banner.
func (r *reader) hiddenCuts(d doubt) []rotation {
	if len(d.twins) == 0 || !fits(r.root.join(d.name), d.witness) {
		return nil
	}
	return slices.DeleteFunc(d.twins, func(c rotation) bool { return !fits(c.path, d.witness) })
}

// warnOfHiddenCuts does the same for a log that was seen to shrink, and still has all that was delivered.
func (p *pass) warnOfHiddenCuts(tn *turn) {
	if tn.shrankAfter.IsZero() {
		return
	}
	p.table.locked(func() { tn.file.shrankAfter = time.Time{} })
	copies := copiesSince(tn.shrankAfter.Add(1), p.rotationsNow(tn))
	p.warnOfUnread(tn.file.as, pathsOf(slices.DeleteFunc(copies, func(c rotation) bool {
		return !p.layout.beginsAs(c.path, tn.file.stream) || beginsWith(tn.path, c)
	})))
}

func fits(path string, w content.Witness) bool {
	in, err := content.Open(path, path)
	if err != nil {
		return false
	}
	defer in.Close()
	ok, err := in.Fits(w)
	return ok && err == nil
}

func (r *reader) warnOfUnread(name string, paths []string) {
	if len(paths) > 0 {
		r.log.Warn("rotated files are not read, and twg cannot tell whether the sink has their lines; "+
			"if it lacks them, move the files to new names and let the pattern match those",
			"file", name, "count", len(paths), "rotated", strings.Join(paths[:min(len(paths), recentRotations)], ", "))
	}
}

func (t *table) takeDoubts() (found []doubt) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lineages = slices.DeleteFunc(t.lineages, func(l *lineage) bool {
		if l.has(func(f *file) bool { return f.fresh || f.state == waiting || !t.wanted(f.stream) }) {
			return false
		}
		if !l.review {
			found = append(found, l.doubt())
		}
		return true
	})
	return found
}

// seekLost looks for the rotations that readers have not found. They go by their log's
// name in warnings, since rotation gives their own to the next one.
func (s *scanner) seekLost() {
	dirs := listings{}
	for _, f := range s.table.takeLost() {
		if s.table.isStray(f) && s.seek(f.as, f) { // a place may have found it since
			s.warnOfUnread(f.as, s.archivesOf(f, dirs))
		}
	}
}

// archivesOf are the compressed rotations that begin like f.
func (s *scanner) archivesOf(f *file, dirs listings) []string {
	all := s.rotationsOf(s.root.join(f.as), dirs)
	return pathsOf(slices.DeleteFunc(all[:min(len(all), recentRotations)], func(c rotation) bool {
		return !content.Compressed(c.path) || !s.layout.beginsAs(c.path, f.stream)
	}))
}

func (l *layout) beginsAs(path string, s sdk.Stream) bool {
	head, _ := headAt(path, l.headLines()) // a damaged one has another hash
	return hashOf(head) == headOf(s)
}
