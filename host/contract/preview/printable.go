package preview

import (
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/rivo/uniseg"
)

// Printable escapes what could control a terminal or would be invisible on it.
func Printable(text string) string {
	var b strings.Builder
	for text != "" {
		r, size := utf8.DecodeRuneInString(text)
		char := text[:size]
		if !unicode.IsPrint(r) || r == utf8.RuneError {
			char = strings.Trim(strconv.Quote(char), `"`)
		}
		b.WriteString(char)
		text = text[size:]
	}
	return b.String()
}

// PrintableJSON escapes the controls that JSON lets stand, without changing its meaning.
func PrintableJSON(text string) string {
	var b strings.Builder
	for _, r := range text {
		if r < unicode.MaxASCII || unicode.IsPrint(r) {
			b.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&b, `\u%04x`, unit)
		}
	}
	return b.String()
}

// Clip makes text printable and at most width columns wide.
func Clip(text string, width int) string {
	const bytesPerColumn = 32
	text = Printable(text[:min(len(text), width*bytesPerColumn)])
	if uniseg.StringWidth(text) <= width {
		return text
	}
	end := 0
	for g := uniseg.NewGraphemes(text); g.Next() && width > g.Width(); width -= g.Width() {
		_, end = g.Positions()
	}
	return text[:end] + "…"
}
