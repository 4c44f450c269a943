package rawfile

import (
	"bytes"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk/frame"
)

func TestNewFilesNeedNoRepair(t *testing.T) {
	v, ids := view(t, slices.Repeat([]frame.Record{{Key: []byte("k")}}, 5)...)
	var file bytes.Buffer
	w := NewWriter(&file, Options{RowGroupRows: 2})
	if err := w.Append(v, ids, stream, 0, 5); err != nil {
		t.Fatal(err)
	}
	meta := finish(t, w, &file).Metadata()
	if makePortable(meta) {
		t.Error("the file needs a repair")
	}
	if meta.RowGroups[2].Columns[colIncarnation].MetaData.Statistics.MinValue == nil {
		t.Error("a bound that is the empty string was dropped")
	}
}

func TestWrappedContentIsARawFileWithoutRows(t *testing.T) {
	file, err := Wrap([]byte("content"))
	if err != nil {
		t.Fatal(err)
	}
	if f, err := OpenFile(bytes.NewReader(file), int64(len(file))); err != nil || f.pq.NumRows() != 0 {
		t.Errorf("open: %v", err)
	}
	if got, err := Unwrap(file); err != nil || string(got) != "content" {
		t.Errorf("unwrapped %q, %v", got, err)
	}
	for n := range len(file) {
		if _, err := Unwrap(file[:n]); err == nil {
			t.Errorf("cut to %d bytes: accepted", n)
		}
	}
}
