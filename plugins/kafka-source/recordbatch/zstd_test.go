package recordbatch

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

type streamEncoder interface {
	io.WriteCloser
	Flush() error
}

// A streaming encoder declares its window, not the size of what it holds.
func TestWindowIsNotTheSize(t *testing.T) {
	const limit = 1 << 20
	d := NewDecompressor(limit)
	defer d.Close()
	for _, size := range []int{10, limit, limit + 1, 4 * limit, 10} {
		var out bytes.Buffer
		java, _ := zstd.NewWriter(&out, zstd.WithWindowSize(2<<20))
		for codec, w := range map[int16]streamEncoder{4: java, 3: lz4.NewWriter(&out)} { // lz4's blocks are 4 MiB
			out.Reset()
			want := bytes.Repeat([]byte("x"), size)
			if _, err := w.Write(want); cmp.Or(err, w.Flush(), w.Close()) != nil {
				t.Fatal("cannot compress")
			}
			got, err := d.Expand(&Batch{attributes: codec, Payload: out.Bytes()})
			if size > limit && !errors.Is(err, ErrTooLarge) || size <= limit && !bytes.Equal(got, want) {
				t.Errorf("codec %d, %d bytes: got %d, %v", codec, size, len(got), err)
			}
		}
	}
}
