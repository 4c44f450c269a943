package sdk

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// ShellQuote returns text as one word of a command that an error suggests. The word is
// printable, so it can be copied from a terminal into any POSIX shell. Line breaks at the
// very end of text are lost there.
func ShellQuote(text string) string {
	switch {
	case plainWord.MatchString(text):
		return text
	case strings.ContainsFunc(text, unprintable):
		return `"$(printf %b '` + octalEscaped(text) + `')"`
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}

func unprintable(r rune) bool { return !unicode.IsPrint(r) || r == utf8.RuneError }

// octalEscaped also escapes "!", which an interactive bash may expand between double quotes.
func octalEscaped(text string) string {
	var b strings.Builder
	for _, c := range []byte(text) {
		if c < ' ' || c > '~' || strings.IndexByte(`\'!`, c) >= 0 {
			fmt.Fprintf(&b, `\0%03o`, c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}
