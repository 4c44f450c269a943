package sample

import (
	"bytes"
	"errors"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"
	"golang.org/x/text/transform"
)

// load reads the file's beginning as UTF-8.
func (f *file) load(r io.Reader) error {
	raw, err := io.ReadAll(io.LimitReader(r, MaxBytes))
	if err != nil {
		return err
	}
	if f.cut = len(raw) == MaxBytes; f.cut {
		f.note("Only the first %d MiB were read.", MaxBytes>>20)
	}
	if f.text, err = decodeByMark(raw); err != nil {
		return err
	}
	if err := checkText(f.text); err != nil {
		return err
	}
	return f.modernize()
}

func decodeByMark(raw []byte) (text []byte, err error) {
	switch string(raw[:min(len(raw), 4)]) {
	case "\xff\xfe\x00\x00", "\x00\x00\xfe\xff":
		return utf32.UTF32(utf32.BigEndian, utf32.UseBOM).NewDecoder().Bytes(raw)
	}
	text, _, err = transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	return text, err
}

func checkText(text []byte) error {
	if bytes.HasPrefix(text, []byte("```")) {
		return errors.New("the text is wrapped in a Markdown fence; delete the lines with ```")
	}
	if bytes.IndexByte(text[:min(len(text), 16)], 0) >= 0 {
		return errors.New("this is not text, or UTF-16 without a byte order mark; save it as UTF-8")
	}
	return nil
}

func (f *file) modernize() (err error) {
	if bytes.Count(f.text, []byte("\r")) > 2*bytes.Count(f.text, newline) {
		f.text = bytes.ReplaceAll(f.text, []byte("\r"), newline)
		f.note("Lines end with a carriage return alone. For such a file under 4 KiB, file-source needs follow = false.")
	}
	multibyte := func(r rune) bool { return r >= utf8.RuneSelf && r != utf8.RuneError }
	if !utf8.Valid(f.wholeLines()) && !bytes.ContainsFunc(f.text, multibyte) {
		f.text, err = charmap.Windows1252.NewDecoder().Bytes(f.text)
		f.note(`The file is not UTF-8 and was read as Windows-1252. file-source needs encoding = "windows-1252".`)
	}
	return err
}
