package copyrow

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"pgregory.net/rapid"
)

func readerOf(end error, rows ...[]byte) *Reader {
	r := new(Reader)
	r.Reset(func(dst []byte) ([]byte, error) {
		if len(rows) == 0 {
			return dst, end
		}
		dst, rows = append(dst, rows[0]...), rows[1:]
		return dst, nil
	})
	return r
}

func TestEveryReadButTheLastIsFull(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		rows := rapid.SliceOf(rapid.SliceOf(rapid.Byte())).Draw(t, "rows")
		r, p := readerOf(ErrDone, rows...), make([]byte, rapid.IntRange(1, 40).Draw(t, "size"))
		for want := range slices.Chunk([]byte(Header+string(slices.Concat(rows...))+Trailer), len(p)) {
			if n, err := r.Read(p); err != nil || !bytes.Equal(p[:n], want) {
				t.Fatalf("read %q, %v, want %q", p[:n], err, want)
			}
		}
		if n, err := r.Read(p); n != 0 || err != io.EOF || r.Err() != nil {
			t.Fatalf("at the end: %d bytes, %v, %v", n, err, r.Err())
		}
	})
}

func TestARowThatCannotBeEncodedFailsTheStream(t *testing.T) {
	misfit := io.EOF // the one that could pass for the end
	r := readerOf(misfit, []byte("row"))
	if got, err := io.ReadAll(r); !errors.Is(err, misfit) || !errors.Is(r.Err(), misfit) || bytes.HasSuffix(got, []byte(Trailer)) {
		t.Errorf("read %q, %v, %v", got, err, r.Err())
	}
}

func TestOnlyASmallBufferIsKept(t *testing.T) {
	for size, kept := range map[int]bool{64 << 10: true, 1 << 20: false} {
		r := readerOf(ErrDone, make([]byte, size))
		if _, err := io.ReadAll(r); err != nil || (cap(r.buf) > 0) != kept {
			t.Errorf("after a row of %d bytes, %d are kept: %v", size, cap(r.buf), err)
		}
	}
}
