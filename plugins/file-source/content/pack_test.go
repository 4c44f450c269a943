package content

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/dsnet/compress/bzip2"
	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
	"github.com/ulikunitz/xz"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func pack(t testing.TB, suffix string, content []byte) []byte {
	t.Helper()
	var b bytes.Buffer
	var w io.WriteCloser
	var err error
	switch suffix {
	case ".gz":
		w = gzip.NewWriter(&b)
	case ".zst":
		w, err = zstd.NewWriter(&b)
	case ".xz":
		w, err = xz.WriterConfig{DictCap: 1 << 16, BlockSize: 1 << 16}.NewWriter(&b)
	case ".lz4":
		w = lz4.NewWriter(&b)
	case ".bz2":
		return bzipped(t, content)
	case ".zip":
		return zipped(t, string(content), "a.log")
	default:
		return content
	}
	check(t, err)
	w.Write(content)
	check(t, w.Close())
	return b.Bytes()
}

// bzipped has blocks of 100 kB.
func bzipped(t testing.TB, content []byte) []byte {
	var b bytes.Buffer
	w, err := bzip2.NewWriter(&b, &bzip2.WriterConfig{Level: 1})
	check(t, err)
	w.Write(content)
	check(t, w.Close())
	return b.Bytes()
}

// zipped gives each file the same text, and a data descriptor.
func zipped(t testing.TB, text string, names ...string) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range names {
		f, err := w.Create(name)
		check(t, err)
		io.WriteString(f, text) // a directory refuses it
	}
	check(t, w.Close())
	return b.Bytes()
}

func numbered(lines int) []byte {
	var b strings.Builder
	for i := range lines {
		fmt.Fprintln(&b, "line", i)
	}
	return []byte(b.String())
}
