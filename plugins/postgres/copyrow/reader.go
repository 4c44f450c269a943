package copyrow

import (
	"errors"
	"fmt"
	"io"

	"github.com/twg-io/twg/internal/faultpoint"
)

// ErrDone is what Next returns after the last row.
var ErrDone = errors.New("no more rows")

// Next appends one row to dst, or returns dst and ErrDone.
type Next func(dst []byte) ([]byte, error)

// maxKept bounds the buffer that outlives a stream, since a large row makes it grow.
const maxKept = 256 << 10

// Reader is a COPY stream whose rows are encoded as it is read. It fills each read but
// the last, because the driver makes a message and a system call of every one.
type Reader struct {
	next Next
	buf  []byte
	read int
	err  error // of next
}

// Reset begins a stream.
func (r *Reader) Reset(next Next) { *r = Reader{next: next, buf: append(r.buf[:0], Header...)} }

// Err says why a row could not be encoded, if that has ended the stream.
func (r *Reader) Err() error {
	if errors.Is(r.err, ErrDone) {
		return nil
	}
	return r.err
}

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	if r.err == nil && len(r.buf)-r.read < len(p) {
		r.fill(len(p))
	}
	if err := r.Err(); err != nil {
		return 0, fmt.Errorf("encode row: %w", err) // the driver would take a bare io.EOF for the end
	}
	if r.read == len(r.buf) {
		faultpoint.Hit("copying") // all rows are on their way, the end of the COPY is not
		r.release()
		return 0, io.EOF
	}
	n := copy(p, r.buf[r.read:])
	r.read += n
	return n, nil
}

func (r *Reader) fill(size int) {
	r.buf, r.read = append(r.buf[:0], r.buf[r.read:]...), 0
	for r.err == nil && len(r.buf) < size {
		r.buf, r.err = r.next(r.buf)
	}
	if errors.Is(r.err, ErrDone) {
		r.buf = append(r.buf, Trailer...)
	}
}

func (r *Reader) release() {
	if r.next = nil; cap(r.buf) > maxKept {
		r.buf, r.read = nil, 0
	}
}
