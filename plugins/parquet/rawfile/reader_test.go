package rawfile

import (
	"bytes"
	"errors"
	"runtime"
	"testing"
	"unsafe"

	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

func liveBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func fileOf(t *testing.T, rows, perGroup int) *File {
	var out bytes.Buffer
	w := NewWriter(&out, Options{RowGroupRows: perGroup})
	v, ids := view(t, make([]frame.Record, rows)...)
	if err := w.Append(v, ids, stream, 0, rows); err != nil {
		t.Fatal(err)
	}
	finish(t, w, &out)
	f, err := OpenFile(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil {
		t.Fatal(err)
	}
	return f
}

func TestRowsAreLookedUpOneRowGroupAtATime(t *testing.T) {
	const rows = 200_000
	f, enough := fileOf(t, rows, rows/50), errors.New("enough")
	held := -liveBytes()
	err := f.Rows(t.Context(), stream, coverage.Interval{Next: rows}, func(*frame.Record, []byte) error {
		held += liveBytes()
		return enough
	})
	if all := rows * int64(unsafe.Sizeof(ref{})); !errors.Is(err, enough) || held > all/2 {
		t.Errorf("%d bytes are held at the first row, and the places of all rows take %d (%v)", held, all, err)
	}
}
