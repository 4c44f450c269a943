package sample

import (
	"slices"
	"strings"
)

// headLines are the lines by which the delimiter is found.
const headLines = 1000

// guessDelimiter prefers the one that cuts most lines alike, then the one that makes most fields.
// Counting rows would favour a wrong one, which does not see the quotes around line ends.
func guessDelimiter(text string) rune {
	head := firstLines(text, headLines)
	best, score := ',', []int{0, 0}
	for _, d := range "\t;,|" {
		rows := slices.DeleteFunc(readRows(text, d, headLines), func(r row) bool { return r.from >= len(head) })
		width, _ := commonest(rows, func(r row) int { return r.fields })
		if s := []int{linesOfWidth(head, rows, width), width}; width > 1 && slices.Compare(s, score) > 0 {
			best, score = d, s
		}
	}
	return best
}

func linesOfWidth(head string, rows []row, width int) (lines int) {
	for _, r := range rows {
		if r.fields == width && r.filled > 0 {
			lines += 1 + strings.Count(head[r.from:min(r.to, len(head)-1)], "\n")
		}
	}
	return lines
}

func firstLines(text string, n int) string {
	rest := text
	for range n {
		_, rest, _ = strings.Cut(rest, "\n")
	}
	return text[:len(text)-len(rest)]
}
