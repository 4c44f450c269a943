package content

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"strings"
	"testing"
)

const zipText = "one\ntwo\n"

// rawZip stores zipText as it is, whatever its header says.
func rawZip(t testing.TB, h zip.FileHeader) []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	h.Name, h.CompressedSize64, h.UncompressedSize64 = "a", uint64(len(zipText)), uint64(len(zipText))
	h.CRC32 ^= crc32.ChecksumIEEE([]byte(zipText))
	f, err := w.CreateRaw(&h)
	check(t, err)
	io.WriteString(f, zipText)
	check(t, w.Close())
	return b.Bytes()
}

func sample(t testing.TB, name string) []byte {
	b, err := os.ReadFile("testdata/" + name)
	check(t, err)
	return b
}

func TestAZipWithOneFile(t *testing.T) {
	for name, packed := range map[string][]byte{
		"stored":          rawZip(t, zip.FileHeader{}),
		"ZipOutputStream": sample(t, "java.zip"),
		"zip -fz":         sample(t, "zip64.zip"),
		"of macOS":        zipped(t, zipText, "d/", "d/.DS_Store", "d/a.csv", "__MACOSX/", "__MACOSX/d/._a.csv"),
		"an odd path":     zipped(t, zipText, "../a.csv"),
	} {
		r := open(t, put(t, "a", packed))
		if got, err := io.ReadAll(r); string(got) != zipText || err != nil || r.Unlisted() {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestZipsThatAreRefused(t *testing.T) {
	directories := []string{"a"}
	for i := range 600 {
		directories = append(directories, fmt.Sprintf("%02000d/", i))
	}
	for _, c := range []struct {
		words  string
		packed []byte
	}{
		{"several files", zipped(t, zipText, "a", "b")},
		{"several files", zipped(t, zipText, directories...)},
		{"without a file", zipped(t, zipText)},
		{"without a file", zipped(t, zipText, "d/")},
		{"save it as CSV", zipped(t, zipText, "xl/workbook.xml", "[Content_Types].xml")},
		{"save it as CSV", zipped(t, zipText, "mimetype", "content.xml")},
		{"without a password", rawZip(t, zip.FileHeader{Flags: 1})},
		{"method 9", rawZip(t, zip.FileHeader{Method: 9})},
		{"split", append([]byte("PK\x07\x08"), zipped(t, zipText, "a")...)},
		{"once more", zipped(t, string(pack(t, ".gz", []byte(zipText))), "a.gz")},
		{"Parquet", zipped(t, "PAR1\x15\n", "a.parquet")},
	} {
		r, err := Open(put(t, "a", c.packed), "a")
		if err == nil {
			_, err = r.Head()
			r.Close()
		}
		if !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), c.words) {
			t.Errorf("want %q: %v", c.words, err)
		}
	}
}

func TestAZipWithAWrongChecksum(t *testing.T) {
	if _, err := io.ReadAll(open(t, put(t, "a", rawZip(t, zip.FileHeader{CRC32: 1})))); !errors.Is(err, ErrCorrupt) {
		t.Error(err)
	}
}

func TestAZipWithoutItsDirectory(t *testing.T) {
	for name, want := range map[string]string{"a.log": zipText, "[Content_Types].xml": "", ".DS_Store": ""} {
		packed := zipped(t, zipText, name)
		r := open(t, put(t, "a", packed[:len(packed)-30]))
		if got, err := io.ReadAll(r); string(got) != want || !errors.Is(err, ErrCut) || !r.Unlisted() {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}
