package rawfile

import (
	"bytes"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk/frame"
)

func TestReusedWriterWritesWhatANewOneWould(t *testing.T) {
	reused := plainWriter(2)
	for _, rows := range []int{5, 1, 0, 7, 3} {
		v, ids := view(t, slices.Repeat([]frame.Record{{Key: []byte("k"), TimestampMS: int64(rows)}}, rows)...)
		var files [2]bytes.Buffer
		for i, w := range []*Writer{reused, plainWriter(2)} {
			w.Reset(&files[i])
			if err := w.Append(v, ids, stream, 0, rows); err != nil {
				t.Fatal(err)
			}
			for _, group := range finish(t, w, &files[i]).Metadata().RowGroups {
				key := group.Columns[colKey]
				if path := key.MetaData.PathInSchema; !slices.Equal(path, []string{"key"}) || key.ColumnIndexOffset != 0 {
					t.Errorf("file of %d rows: key has path %q and a column index at %d", rows, path, key.ColumnIndexOffset)
				}
				if group.Columns[colIncarnation].MetaData.Statistics.MinValue == nil {
					t.Errorf("file of %d rows: a bound that is the empty string was dropped", rows)
				}
			}
		}
		if !bytes.Equal(files[0].Bytes(), files[1].Bytes()) {
			t.Errorf("file of %d rows differs:\n%q\n%q", rows, &files[0], &files[1])
		}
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
