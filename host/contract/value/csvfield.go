package value

import (
	"errors"
	"strings"
)

// CutRecord returns the fields of the first record in a text of CSV, and the text
// after its line's end. A quote that is never closed takes all the rest.
func CutRecord(text, delimiter string) (fields []string, rest string) {
	for more := true; more; {
		from := 0
		if strings.HasPrefix(text, `"`) {
			if from = endOfQuotes(text); from < 0 {
				return append(fields, text), ""
			}
		}
		end := strings.IndexAny(text[from:], delimiter+"\n")
		if end < 0 {
			text, end = text+"\n", len(text)-from
		}
		field, _, _, _ := cutField(text[:from+end], delimiter)
		fields, more, text = append(fields, strings.TrimRight(field, "\r")), text[from+end] != '\n', text[from+end+1:]
	}
	return fields, text
}

func cutField(s, delimiter string) (field, rest string, more bool, err error) {
	if strings.HasPrefix(s, `"`) {
		end := endOfQuotes(s)
		if end < 0 {
			return s, "", false, errors.New("not CSV: a quote is never closed")
		}
		field, s = strings.ReplaceAll(s[1:end], `""`, `"`), s[end+1:]
	}
	tail, rest, more := strings.Cut(s, delimiter)
	return field + tail, rest, more, nil
}

func endOfQuotes(s string) int {
	for i := 1; ; i += 2 {
		n := strings.IndexByte(s[i:], '"')
		if n < 0 {
			return -1
		}
		if i += n; !strings.HasPrefix(s[i+1:], `"`) {
			return i
		}
	}
}
