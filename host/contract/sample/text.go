package sample

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"github.com/klauspost/compress/zstd"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// load reads the file's beginning as UTF-8.
func (f *file) load(r io.Reader) error {
	plain, err := expand(bufio.NewReader(r))
	if err != nil {
		return err
	}
	defer plain.Close()
	if f.text, err = io.ReadAll(io.LimitReader(transform.NewReader(plain, unicode.BOMOverride(transform.Nop)), maxBytes)); err != nil {
		return err
	}
	if f.cut = len(f.text) == maxBytes; f.cut {
		f.note("Only the first %d MiB were read.", maxBytes>>20)
	}
	if err := checkText(f.text); err != nil {
		return err
	}
	return f.modernize()
}

func expand(r *bufio.Reader) (io.ReadCloser, error) {
	switch head, _ := r.Peek(4); {
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return gzip.NewReader(r)
	case bytes.HasPrefix(head, []byte("BZh")):
		return io.NopCloser(bzip2.NewReader(r)), nil
	case string(head) == "\x28\xb5\x2f\xfd":
		d, err := zstd.NewReader(r, zstd.WithDecoderMaxWindow(2*maxBytes))
		if err != nil {
			return nil, err
		}
		return d.IOReadCloser(), nil
	}
	return io.NopCloser(r), nil
}

const saveAsText = "; save its records as CSV or JSON"

// binaryFormats say what a file is, by its first bytes, and what to do about it.
var binaryFormats = map[string]string{
	"PK\x03\x04":       "a workbook or a zip archive; save a workbook as CSV, and unpack an archive for the sample, as with unzip -p",
	"\xfd7zX":          "compressed with xz; expand it for the sample, as with xz -dk",
	"\xd0\xcf\x11\xe0": "a workbook" + saveAsText,
	"PAR1":             "a Parquet file" + saveAsText,
	"Obj\x01":          "an Avro container" + saveAsText,
}

func checkText(text []byte) error {
	if what, ok := binaryFormats[string(text[:min(len(text), 4)])]; ok {
		return fmt.Errorf("this is %s", what)
	}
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
