package config

import (
	"bytes"
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/hashicorp/hcl/v2"
)

// The parser describes errors in terms of its grammar. These messages replace the
// ones that do not tell the user what to write.
var inOtherWords = map[string]string{
	"Missing newline after argument":        `The value ends here, and more follows. Text, durations and sizes stand in double quotes, like "30s"; what is another attribute stands on a line of its own.`,
	"Invalid multi-line string":             `The closing quote is missing. Write it on the same line; \n stands for the end of a line.`,
	"Unterminated template string":          `The closing quote is missing.`,
	"Argument or block definition required": `Write an attribute, name = value, or a block, name "label" { ... }. A pipeline file is neither JSON nor YAML.`,
	"Invalid block definition":              `A block is name "label" { ... }, its first brace on the same line. If this is to be an attribute, the equals sign is missing: name = value.`,
	"Argument definition required":          `In braces on a single line there may be one attribute and no block. Give each attribute and each block a line of its own.`,
	openInterpolation:                       `In text, ${ begins an expression, and its closing brace is missing. For the characters themselves write $${.`,
	"Invalid expression":                    valueMissing,
	"Invalid character":                     valueMissing,
}

const valueMissing = `A value is missing here, or is none. Text stands in double quotes; an environment variable is env("NAME").`

// wording rephrases a parser diagnostic for users.
func wording(x *hcl.Diagnostic) string {
	ours, ok := inOtherWords[x.Summary]
	if !ok || strings.HasPrefix(x.Detail, "Single quotes") {
		return x.Detail
	}
	return ours
}

// syntax converts the parser's diagnostics, keeping one per line since the rest stem
// from the same mistake. They contain no values.
func (d *decoder) syntax(diags hcl.Diagnostics) {
	quotes, places := false, map[int]bool{}
	for _, x := range slices.SortedStableFunc(slices.Values(diags), causesFirst) {
		if len(d.diags) == maxSyntax {
			break
		}
		r := hcl.Range{Filename: d.doc.name, Start: hcl.InitialPos, End: hcl.InitialPos}
		if x.Subject != nil {
			r = *x.Subject
		}
		// A quote that is not closed makes every line after it wrong.
		unclosed := x.Summary == "Invalid multi-line string"
		follows := places[r.Start.Line] || unclosed && quotes
		places[r.Start.Line], quotes = true, quotes || unclosed
		if follows {
			continue
		}
		d.problem(r, x.Summary, cmp.Or(describeLookalike(r.SliceBytes(d.doc.src)), wording(x)))
	}
}

const openInterpolation = "Unclosed template interpolation sequence"

// causesFirst puts an open ${ before the missing quote that the parser makes of it.
func causesFirst(a, b *hcl.Diagnostic) int {
	rank := map[string]int{openInterpolation: -1}
	return rank[a.Summary] - rank[b.Summary]
}

// describeEncoding describes a wrong encoding or line ending, or returns "".
func describeEncoding(src []byte) string {
	switch {
	case bytes.IndexByte(src[:min(len(src), 4)], 0) >= 0:
		return "It looks like UTF-16. Save it as UTF-8."
	case !bytes.Contains(src, []byte("\n")) && bytes.Count(src, []byte("\r")) > 1:
		return "Its lines end with a carriage return alone. Save it with LF or CRLF."
	}
	return ""
}

// describeLookalike describes a look-alike character, or returns "".
func describeLookalike(text []byte) string {
	switch r, size := utf8.DecodeRune(text); {
	case strings.ContainsRune("“”„‘’", r):
		return `This is a typographic quote. Write a straight one: ".`
	case strings.ContainsRune("\u00a0\u202f\u200b", r):
		return "This is a no-break or zero-width space, as copied from a web page. Write an ordinary space."
	case r == utf8.RuneError && size == 1:
		return "This character is not UTF-8. Save the file as UTF-8."
	}
	return ""
}
