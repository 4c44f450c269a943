package content

import (
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
)

func textOf(packed []byte) (string, error) {
	r, err := Text(bytes.NewReader(packed), int64(len(packed)))
	if err != nil {
		return "", err
	}
	defer r.Close()
	text, err := io.ReadAll(r)
	return string(text), err
}

func TestTextNeedsNoName(t *testing.T) {
	want := numbered(1000)
	for _, suffix := range []string{"", ".gz", ".zst", ".bz2", ".xz", ".zip", ".lz4"} {
		if got, err := textOf(pack(t, suffix, want)); got != string(want) || err != nil {
			t.Errorf("%q: %d bytes, %v", suffix, len(got), err)
		}
	}
}

// A rotation is opened under its log's name, so only its first bytes tell what it is.
func TestWhatCompressorsWriteIsKnownByItsBytes(t *testing.T) {
	for name, times := range map[string]int{"legacy.lz4": 1, "linked.lz4": 20000, "pzstd.zst": 1} {
		if got, err := textOf(sample(t, name)); got != strings.Repeat("one\ntwo\n", times) || err != nil {
			t.Errorf("%s: %d bytes, %v", name, len(got), err)
		}
	}
}

func TestTextIsNothingElse(t *testing.T) {
	for words, packed := range map[string][]byte{
		"Office document": []byte("\xd0\xcf\x11\xe0\xa1\xb1"),
		"workbook":        zipped(t, "", "[Content_Types].xml", "xl/workbook.xml"),
		"Parquet":         pack(t, ".gz", []byte("PAR1\x15")),
		"once more":       pack(t, ".lz4", pack(t, ".gz", nil)),
	} {
		if _, err := textOf(packed); !errors.Is(err, ErrForeign) || !strings.Contains(err.Error(), words) {
			t.Errorf("%s: %v", words, err)
		}
	}
}

func TestAnEmptyArchiveIsEmptyText(t *testing.T) {
	for _, suffix := range []string{".gz", ".bz2", ".xz", ".lz4"} {
		if got, err := textOf(pack(t, suffix, nil)); got != "" || err != nil {
			t.Errorf("%s: %q, %v", suffix, got, err)
		}
	}
}
