package source

import (
	"cmp"
	"errors"
	"path"
	"regexp"
	"strings"

	"github.com/twg-io/twg/plugins/file-source/content"
)

// numberOrDate is what * stands for in rotated_name. The hex digits are a TAI64N time, as svlogd writes it.
const numberOrDate = `(?:\d[\d._:T-]*|[\da-f]{24})`

var (
	isNumberOrDate = regexp.MustCompile(`^` + numberOrDate + `$`).MatchString
	placeholder    = regexp.MustCompile(`\*|\{stem\}|\{name\}`)
)

// template is rotated_name. A nil one fits no name.
type template struct {
	head, middle, tail string // the text around the placeholders
	labelFirst         bool
	ext                string // what a log's name has behind its placeholder
	literal            bool   // there is no placeholder for the log
}

func parseTemplate(text, pattern string) (*template, error) {
	if text == "" {
		return nil, nil
	}
	parts := placeholder.Split(plainName(text), -1)
	if err := checkTemplate(text, parts, pattern); err != nil {
		return nil, err
	}
	if len(parts) == 2 {
		return &template{head: parts[0], tail: parts[1], literal: true}, nil
	}
	t := &template{head: parts[0], middle: parts[1], tail: parts[2], labelFirst: placeholder.FindString(text) == "*"}
	if strings.Contains(text, "{stem}") {
		t.ext = cmp.Or(path.Ext(t.tail), ".log")
	}
	return t, nil
}

func checkTemplate(text string, parts []string, pattern string) error {
	switch {
	case strings.Contains(text, "/"):
		return errors.New("the directory belongs in rotated_dir")
	case strings.Count(text, "*") != 1 || len(parts) > 3 || strings.ContainsAny(strings.Join(parts, ""), "{}%?[\x00"):
		return errors.New("write one * for the date and number together, and at most one {stem} or {name}, as in {stem}-*.log")
	case unexpanded.MatchString(text):
		return errors.New("twg cannot expand such files; have them compressed with gzip")
	case len(parts) == 2 && strings.ContainsAny(path.Base(pattern), "*?[{"):
		return errors.New("set pattern to the log's name, even if path is a file; for several logs, write {stem} or {name}")
	}
	return nil
}

// plainName is a name without the suffix of its compression, if it has one.
func plainName(name string) string {
	if content.Compressed(name) {
		return strings.TrimSuffix(name, path.Ext(name))
	}
	return name
}

// affixes are what surrounds a part of a name.
type affixes struct{ prefix, suffix string }

func (a affixes) cut(name string) (part string, ok bool) {
	part, begins := strings.CutPrefix(plainName(name), a.prefix)
	part, ends := strings.CutSuffix(part, a.suffix)
	return part, begins && ends
}

// around returns what surrounds the label in the names of log's rotations, or nil.
func (t *template) around(log string) *affixes {
	if t == nil {
		return nil
	}
	switch stem, ok := strings.CutSuffix(log, t.ext); {
	case t.literal:
		return &affixes{t.head, t.tail}
	case !ok, t.runsIntoLabel(stem):
		return nil
	case t.labelFirst:
		return &affixes{t.head, t.middle + stem + t.tail}
	default:
		return &affixes{t.head + stem + t.middle, t.tail}
	}
}

// logsOf are the logs of which name may be a rotation. The one log of a template without
// a placeholder is left out: its pattern matches nothing that could be confused with it.
func (t *template) logsOf(name string) (logs []string) {
	if t == nil || t.literal {
		return nil
	}
	dir, base := path.Split(name)
	both, ok := affixes{t.head, t.tail}.cut(base)
	for i := 1; ok && i < len(both); i++ {
		if stem := t.stemAt(both, i); stem != "" {
			logs = append(logs, dir+stem+t.ext)
		}
	}
	return logs
}

// stemAt is empty unless i divides a stem from a label.
func (t *template) stemAt(both string, i int) string {
	stem := both[:i]
	label, ok := strings.CutPrefix(both[i:], t.middle)
	if t.labelFirst {
		stem, label = label, stem
	}
	if !ok || !isNumberOrDate(label) || t.runsIntoLabel(stem) {
		return ""
	}
	return stem
}

// runsIntoLabel reports whether nothing would divide a stem's digits from the label's: app10.log is not of app1.log.
func (t *template) runsIntoLabel(stem string) bool {
	trim := strings.TrimRight
	if t.labelFirst {
		trim = strings.TrimLeft
	}
	return t.middle == "" && trim(stem, "0123456789") != stem
}
