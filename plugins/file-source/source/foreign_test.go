package source

import (
	"strings"
	"syscall"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/encoding/unicode/utf32"

	"github.com/twg-io/twg/sdk"
)

// bzipped is "one\ntwo\n".
const bzipped = "\x42\x5a\x68\x39\x31\x41\x59\x26\x53\x59\xa7\x14\x2b\x77\x00\x00\x02\xc1\x80\x00\x10\x02\x01\x84\x80\x20\x00\x21\x80\x0c\x02\x38\xf5\x1b\x8b\xb9\x22\x9c\x28\x48\x53\x8a\x15\xbb\x80"

func TestEncodings(t *testing.T) {
	const wide = "Ċ ਊ ∢ 😀" // their units hold the bytes of a newline and of a quote
	for name, c := range map[string]struct {
		encoding       encoding.Encoding
		word, settings string
	}{
		"UTF-8 with a mark":  {unicode.UTF8BOM, wide, ""},
		"UTF-16LE":           {unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), wide, ""},
		"UTF-16BE":           {unicode.UTF16(unicode.BigEndian, unicode.UseBOM), wide, ""},
		"UTF-32":             {utf32.UTF32(utf32.LittleEndian, utf32.UseBOM), wide, ""},
		"UTF-16BE, declared": {unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM), wide, `,"encoding":"utf-16be"`},
		"cp1252":             {charmap.Windows1252, "5 € für", `,"encoding":"windows-1252"`},
	} {
		long := strings.Repeat(c.word, 99)
		for format, f := range map[string]struct {
			text string
			want []string
		}{
			`"text"`:                {"first\n\n" + long + "\nend", []string{"first", "", long, "end"}},
			`"csv","csv_as":"json"`: {"\"a,\nb\",c\r\n1,2\r\n\"\n" + long + "\",4\r\n", []string{`{"a,\nb":"1","c":"2"}`, `{"a,\nb":"\n` + long + `","c":"4"}`}},
		} {
			scene(t, name+format, func(t *testing.T, h *host, dir string) {
				text, err := c.encoding.NewEncoder().String(f.text)
				must(t, err)
				path := put(t, dir, "a.log", text[:101]) // inside a character
				settings := logs + c.settings + `,"format":` + format
				h.open(dir, settings).has(f.want[:len(f.want)/2]...)
				h.close()
				add(t, path, text[101:])
				h.open(dir, settings+`,"follow":false`).has(f.want...)
			})
		}
	}
}

func TestOddFilesAreRead(t *testing.T) {
	const text = "one\ntwo\n"
	for name, c := range map[string]struct{ bytes, warning string }{
		"A.GZ":       {gz(t, text), ""},
		"gzip.tmp":   {gz(t, text), ""},
		"a.zstd":     {zst(t, text), ""},
		"a.bz2":      {bzipped, ""},
		"a.xz":       {xzOf(t, text), ""},
		"xz.gz":      {xzOf(t, text), ""},
		"A.ZIP":      {zipOf(t, text), ""},
		"a.lz4":      {lz4Of(t, "one\n") + lz4Of(t, "two\n"), ""},
		"text.lz4":   {text, ""},
		"text.xz":    {text, ""},
		"text.zip":   {text, ""},
		"stray.xz":   {xzOf(t, text) + "garbage", "stray bytes"},
		"sparse.gz":  {gz(t, strings.Repeat("\x00", 200_000)+text), ""},
		"newline.gz": {gz(t, text) + "\n", "stray bytes"},
		"padded.gz":  {gz(t, "one\n") + gz(t, "two") + strings.Repeat("\x00", 512), "stray bytes"},
		"stray.bz2":  {bzipped + "garbage", "stray bytes"},
	} {
		scene(t, name, func(t *testing.T, h *host, dir string) {
			h.open(put(t, dir, name, c.bytes), `,"follow":false`).has("one", "two")
			if said := h.said(); !strings.Contains(said, c.warning) || c.warning == "" && said != "" {
				t.Errorf("log: %q", said)
			}
		})
	}
	scene(t, "cp1252 that nobody declared", func(t *testing.T, h *host, dir string) {
		h.open(put(t, dir, "a", "caf\xe9\n"), "").has("caf\xe9")
		h.awaitLog("windows-1252")
	})
	scene(t, "bytes", func(t *testing.T, h *host, dir string) {
		h.open(put(t, dir, "a", "\xff\xfea\n"), `,"encoding":"bytes"`).has("\xff\xfea")
	})
}

func (h *host) haltsWith(words ...string) {
	h.t.Helper()
	err := h.awaitFailure()
	for _, w := range words {
		if sdk.KindOf(err) != sdk.KindFatal || !strings.Contains(err.Error(), w) {
			h.t.Errorf("%s: %v; want a halt with %q", sdk.KindOf(err), err, w)
		}
	}
}

func TestRefusedByName(t *testing.T) {
	for words, bytes := range map[string]string{
		"with lzma":             "]\x00\x00\x80\x00\xff\xff\n",
		"with lzip":             "LZIP\x01\x0c\n",
		"with lzop":             "\x89LZO\x00\r\n\x1a\n",
		"with snappy":           "\xff\x06\x00\x00sNaPpY\n",
		"RAR archive":           "Rar!\x1a\x07\x01\x00\n",
		"Avro container":        "Obj\x01\x04\x16avro.schema\n",
		"several files":         zipWith(t, "one\n", "a", "b"),
		"tar archive":           gz(t, "a"+strings.Repeat("\x00", 256)+"ustar\x0000\n"),
		`encoding = "utf-16le"`: "o\x00n\x00e\x00\n\x00",
		`encoding = "utf-16be"`: "\x00o\x00n\x00e\x00\n",
	} {
		scene(t, words, func(t *testing.T, h *host, dir string) {
			path := put(t, dir, "a", bytes)
			h.open(dir, `,"follow":false,"format":"ndjson"`).haltsWith(path, words)
		})
	}
	for _, follow := range []string{"true", "false"} {
		scene(t, "a pipe", func(t *testing.T, h *host, dir string) {
			must(t, syscall.Mkfifo(dir+"/p", 0o600))
			h.open(dir+"/p", `,"follow":`+follow).haltsWith("FIFO", "socket-source")
		})
	}
}
