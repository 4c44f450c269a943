package devkafka

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestFilesAsPeopleSaveThem(t *testing.T) {
	const line, both = `{"id":"é","t":"1970-01-01T00:00:01Z"}`, "é@1 é@1 <nil>"
	const text = line + "\n" + line + "\n"
	utf16, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	for name, c := range map[string]struct{ text, want string }{
		"a byte order mark":      {"\xef\xbb\xbf" + text, both},
		"UTF-16":                 {utf16, both},
		"carriage returns":       {line + "\r" + line, both},
		"a space in the time":    {strings.ReplaceAll(text, "T", " "), both},
		"a zone without a colon": {strings.ReplaceAll(text, "00:00:01Z", "01:00:01+0100"), both},
		"no zone":                {strings.ReplaceAll(text, "Z", ""), "with its zone"},
		"UTF-16 without a mark":  {utf16[2:], "UTF-16"},
		"cp1252":                 {strings.ReplaceAll(text, "é", "\xe9"), "not UTF-8"},
		"two values in a line":   {line + line, "a line of its own"},
		"compressed":             {"\x1f\x8b\x08\x00", "gzip"},
	} {
		l, got := Load{File: t.TempDir() + "/f", Key: "id", Timestamp: "t"}, ""
		if err := os.WriteFile(l.File, []byte(c.text), 0o600); err != nil {
			t.Fatal(err)
		}
		err := eachLine(l.File, func(number int, line []byte) error {
			rec, err := l.record(number, line)
			if err == nil {
				got += fmt.Sprintf("%s@%d ", rec.Key, rec.Timestamp.Unix())
			}
			return err
		})
		if got += fmt.Sprint(err); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
