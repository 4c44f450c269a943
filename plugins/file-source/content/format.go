package content

import (
	"bytes"
	"fmt"
	"path"
	"strings"
)

const gzipMagic = "\x1f\x8b"

// expanders are the compressions that are read, by their usual suffix.
var expanders = map[string]func() expander{
	".gz":  func() expander { return &gzipExpander{} },
	".zst": func() expander { return &zstdExpander{} },
	".bz2": func() expander { return &bzip2Expander{} },
}

// foreign are formats that would come out as garbage, by their first bytes.
var foreign = map[string]string{
	"\xfd7zXZ\x00":             "compressed with xz; expand it, or use gzip, zstd or bzip2",
	"\x04\x22\x4d\x18":         "compressed with lz4; expand it, or use gzip, zstd or bzip2",
	"\x1f\x9d\x90":             "compressed with compress (.Z); expand it, or use gzip, zstd or bzip2",
	"PK\x03\x04":               "a zip archive or a workbook; unpack it, or save it as CSV",
	"7z\xbc\xaf\x27\x1c":       "a 7z archive; unpack it",
	"\xd0\xcf\x11\xe0\xa1\xb1": "an Office document; save it as CSV",
	"PAR1\x15":                 "a Parquet file",
}

// Compressed reports whether a name is that of a compressed file.
func Compressed(name string) bool { return expanders[suffixOf(name, nil)] != nil }

// suffixOf is the suffix that fits a file's first bytes, or else the one it has.
func suffixOf(name string, begin []byte) string {
	switch {
	case bytes.HasPrefix(begin, []byte(gzipMagic+"\x08")):
		return ".gz"
	case bytes.HasPrefix(begin, []byte("\x28\xb5\x2f\xfd")):
		return ".zst"
	case len(begin) >= 10 && string(begin[:3]) == "BZh" && string(begin[4:10]) == "1AY&SY":
		return ".bz2"
	}
	return strings.ToLower(path.Ext(name))
}

// expanderOf returns nil for a file that is not compressed.
func expanderOf(name string, begin []byte) (expander, error) {
	for magic, what := range foreign {
		if bytes.HasPrefix(begin, []byte(magic)) {
			return nil, fmt.Errorf("%w but %s", ErrForeign, what)
		}
	}
	if create := expanders[suffixOf(name, begin)]; create != nil {
		return create(), nil
	}
	return nil, nil
}

// isTar looks at the content, because a tar archive is usually compressed.
func isTar(head []byte) bool {
	return len(head) > 262 && string(head[256:262]) == "\x00ustar"
}
