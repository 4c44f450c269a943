package content

import (
	"bytes"
	"fmt"
	"path"
	"strings"

	"github.com/pierrec/lz4/v4"
)

const (
	gzipMagic = "\x1f\x8b"
	xzMagic   = "\xfd7zXZ\x00"
	zipMagic  = "PK\x03\x04"
	lz4Magic  = "\x04\x22\x4d\x18"
	// legacyLZ4Magic is that of lz4 -l.
	legacyLZ4Magic = "\x02\x21\x4c\x18"
	// pzstdMagic begins the skippable frame that pzstd puts before each other one.
	pzstdMagic = "\x50\x2a\x4d\x18\x04\x00\x00\x00"
	// emptyZipMagic is that of the central directory's end.
	emptyZipMagic = "PK\x05\x06"
)

// expanders are the compressions that are read, by their usual suffix.
var expanders = map[string]func(*Reader) expander{
	".gz":  func(*Reader) expander { return &gzipExpander{} },
	".zst": func(*Reader) expander { return &zstdExpander{} },
	".bz2": func(*Reader) expander { return &bzip2Expander{} },
	".xz":  func(*Reader) expander { return &xzExpander{} },
	".lz4": func(*Reader) expander { return lz4Expander{lz4.NewReader(nil)} },
	".zip": func(r *Reader) expander { return &zipExpander{size: r.end.End, begin: r.begin} },
}

// foreign are formats that would come out as garbage, by their first bytes.
var foreign = map[string]string{
	"\x1f\x9d\x90":             "compressed with compress (.Z); expand it, or use gzip or zstd",
	"]\x00\x00":                "compressed with lzma; expand it, or use xz",
	"LZIP\x01":                 "compressed with lzip; expand it, or use xz",
	"\x89LZO\x00":              "compressed with lzop; expand it, or use gzip or zstd",
	"\xff\x06\x00\x00sNaPpY":   "compressed with snappy; expand it, or use gzip or zstd",
	"Rar!\x1a\x07":             "a RAR archive; unpack it",
	"Obj\x01":                  "an Avro container file; save its records as JSON lines",
	"PK\x07\x08PK":             "a part of a split zip archive; unpack it",
	"7z\xbc\xaf\x27\x1c":       "a 7z archive; unpack it",
	"\xd0\xcf\x11\xe0\xa1\xb1": "an Office document; save it as CSV",
	"PAR1\x15":                 "a Parquet file",
}

// Compressed reports whether a name is that of a compressed file.
func Compressed(name string) bool { return expanders[strings.ToLower(path.Ext(name))] != nil }

// latecomers are the compressions that earlier versions did not expand, with their first bytes.
var latecomers = map[string]string{".xz": xzMagic, ".zip": zipMagic, ".lz4": lz4Magic}

// Latecomer reports whether the file is in xz, zip or lz4, whatever its name.
func (r *Reader) Latecomer() bool { return latecomers[r.suffix] != "" }

// suffixOf is the suffix that fits a file's first bytes, or else the one it has. Text that is
// merely named like a latecomer stays text, since sinks may have streams of it.
func suffixOf(name string, begin []byte) string {
	if suffix := suffixByMagic(string(begin[:min(len(begin), 10)])); suffix != "" {
		return suffix
	}
	suffix := strings.ToLower(path.Ext(name))
	if magic, ok := latecomers[suffix]; ok && !bytes.HasPrefix([]byte(magic), begin) {
		return ""
	}
	return suffix
}

func suffixByMagic(begin string) string {
	switch {
	case strings.HasPrefix(begin, gzipMagic+"\x08"):
		return ".gz"
	case strings.HasPrefix(begin, "\x28\xb5\x2f\xfd"), strings.HasPrefix(begin, pzstdMagic):
		return ".zst"
	case strings.HasPrefix(begin, lz4Magic), strings.HasPrefix(begin, legacyLZ4Magic):
		return ".lz4"
	case len(begin) >= 10 && begin[:3] == "BZh" && (begin[4:10] == "1AY&SY" || begin[4:10] == "\x17rE8P\x90"): // a block, or the end
		return ".bz2"
	case strings.HasPrefix(begin, xzMagic):
		return ".xz"
	case strings.HasPrefix(begin, zipMagic), strings.HasPrefix(begin, emptyZipMagic):
		return ".zip"
	}
	return ""
}

// expander returns nil for a file that is not compressed.
func (r *Reader) expander() (expander, error) {
	if err := refuseForeign(r.begin); err != nil || expanders[r.suffix] == nil {
		return nil, err
	}
	return expanders[r.suffix](r), nil
}

func refuseForeign(begin []byte) error {
	for magic, what := range foreign {
		if bytes.HasPrefix(begin, []byte(magic)) {
			return notText(what)
		}
	}
	return nil
}

// refuseNested looks at what an archive expands to.
func refuseNested(head []byte) error {
	if suffixOf("", head) != "" {
		return notText("an archive or a workbook that is compressed once more; unpack it")
	}
	return refuseForeign(head)
}

func notText(what string) error { return fmt.Errorf("%w but %s", ErrForeign, what) }

// isTar looks at the content, because a tar archive is usually compressed.
func isTar(head []byte) bool {
	return len(head) > 262 && string(head[256:262]) == "\x00ustar"
}
