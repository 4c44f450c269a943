package source

import (
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// schemesEvery is how often logs are checked for a kind of rotation that loses lines with this pattern.
const schemesEvery = time.Minute

func (s *scanner) warnOfSchemes() {
	if time.Since(s.schemesChecked) < schemesEvery {
		return
	}
	s.schemesChecked = time.Now()
	s.warnOfLookalikes()
	for _, p := range s.places {
		if !p.schemeNamed {
			p.schemeNamed = s.warnOfScheme(p, s.rotationsOf(s.root.join(p.name), s.listed))
		}
	}
}

func (s *scanner) warnOfScheme(p *place, rotations []rotation) bool {
	if p.rotated && len(rotations) == 0 {
		s.log.Warn("a log was rotated to a name that twg does not know, or deleted, so lines are lost if that happens while twg is stopped; "+
			"see rotated_name and rotated_dir in the plugin's manual", "file", p.name)
		return true
	}
	p.rotated = false
	i := slices.IndexFunc(rotations, func(c rotation) bool { return s.isSequel(p, c) })
	if i >= 0 {
		s.log.Warn("a file is named like a rotation but is newer than its log, and is not read; "+
			"if the program has gone on writing there, let the pattern match it", "file", p.name, "newer", rotations[i].path)
	}
	return i >= 0
}

// copyTime is how long renamecopy may take to copy a log that already has its successor.
const copyTime = 30 * time.Second

// isSequel reports whether c was made and written after its log, and is no copy of it.
func (s *scanner) isSequel(p *place, c rotation) bool {
	if p.file == nil || c.size == 0 || content.Compressed(c.path) || c.mtime.Sub(p.seen.mtime) < copyTime {
		return false
	}
	log, _ := originAt(s.root.join(p.name))
	own, _ := originAt(c.path)
	return own.born > log.born && !s.layout.beginsAs(c.path, p.file.stream)
}
