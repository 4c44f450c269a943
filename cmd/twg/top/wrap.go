package top

import (
	"strings"

	"github.com/charmbracelet/x/ansi"
)

// wrap breaks a line that is too long where it has a dot, so that its end is
// not cut off.
func wrap(line string, width int) []string {
	const dot, indent = " · ", "           "
	var out []string
	now := ""
	for i, part := range strings.Split(line, dot) {
		switch {
		case i == 0:
			now = part
		case ansi.StringWidth(now+dot+part) <= width:
			now += dot + part
		default:
			out, now = append(out, now), indent+part
		}
	}
	return append(out, now)
}

// fold breaks a text at its spaces where it is too long: the end of an error is
// what says most. A word that is longer than a line is cut off.
func fold(head, text string, width int) []string {
	const indent = "  "
	var out []string
	now, empty := head, true
	for word := range strings.SplitSeq(text, " ") {
		switch {
		case empty:
			now += word
		case ansi.StringWidth(now)+1+ansi.StringWidth(word) <= width:
			now += " " + word
		default:
			out, now = append(out, now), indent+word
		}
		empty = false
	}
	return append(out, now)
}
