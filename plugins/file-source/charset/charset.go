// Package charset reads records that are not written in UTF-8.
package charset

import (
	"bytes"
	"fmt"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
)

// Charset is how a file's characters are written.
type Charset struct {
	// Unit is the size of a character of ASCII, in bytes.
	Unit     int
	low      int               // which byte of a unit is the least significant
	encoding encoding.Encoding // nil: bytes stay as they are
}

var charsets = map[string]Charset{
	"bytes":        {1, 0, nil},
	"utf-8":        {1, 0, nil},
	"utf-16le":     {2, 0, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM)},
	"utf-16be":     {2, 1, unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM)},
	"utf-32le":     {4, 0, utf32.UTF32(utf32.LittleEndian, utf32.IgnoreBOM)},
	"utf-32be":     {4, 3, utf32.UTF32(utf32.BigEndian, utf32.IgnoreBOM)},
	"windows-1250": {1, 0, charmap.Windows1250},
	"windows-1251": {1, 0, charmap.Windows1251},
	"windows-1252": {1, 0, charmap.Windows1252},
	"iso-8859-1":   {1, 0, charmap.ISO8859_1},
	"iso-8859-2":   {1, 0, charmap.ISO8859_2},
	"iso-8859-15":  {1, 0, charmap.ISO8859_15},
}

// marks are the byte order marks, the longer ones first.
var marks = []struct{ bytes, name string }{
	{"\xff\xfe\x00\x00", "utf-32le"}, {"\x00\x00\xfe\xff", "utf-32be"},
	{"\xef\xbb\xbf", "utf-8"}, {"\xff\xfe", "utf-16le"}, {"\xfe\xff", "utf-16be"},
}

// Of returns the charset of a content that begins with head, and the length of
// its byte order mark. A mark overrides the declared name, unless that is "bytes".
func Of(head []byte, declared string) (c Charset, mark int, err error) {
	c, known := charsets[declared]
	if !known {
		return c, 0, fmt.Errorf("there is no encoding %q", declared)
	}
	if declared == "bytes" {
		return c, 0, nil
	}
	for _, m := range marks {
		if bytes.HasPrefix(head, []byte(m.bytes)) {
			return charsets[m.name], len(m.bytes), nil
		}
	}
	for _, name := range []string{"utf-16le", "utf-16be"} {
		if c.Unit == 1 && charsets[name].resembles(head) {
			return c, 0, fmt.Errorf(`it looks like UTF-16 without a byte order mark; set encoding = %q, or "bytes" to take it as it is`, name)
		}
	}
	return c, 0, nil
}

// resembles reports whether head begins with four units of ASCII text.
func (c Charset) resembles(head []byte) bool {
	return len(head) >= 4*c.Unit &&
		!bytes.ContainsFunc(c.narrow(nil, head[:4*c.Unit]), func(r rune) bool { return r < '\t' || r > '~' })
}

// Decodes reports whether values differ from the file's bytes.
func (c Charset) Decodes() bool { return c.encoding != nil }

// narrow appends one byte for each whole unit of b: the character if it is one of
// ASCII, else a byte that means nothing to a splitter.
func (c Charset) narrow(dst, b []byte) []byte {
	for ; len(b) >= c.Unit; b = b[c.Unit:] {
		char := b[c.low]
		for i, part := range b[:c.Unit] {
			if part >= 0x80 || part != 0 && i != c.low {
				char = 0xff
			}
		}
		dst = append(dst, char)
	}
	return dst
}
