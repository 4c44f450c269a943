package recordbatch

import (
	"errors"
	"fmt"

	"github.com/klauspost/compress/zstd"
)

// maxWindow is the largest that the reference encoder declares.
const maxWindow = 1 << 31

func (d *Decompressor) expandZstd(src []byte) (out []byte, err error) {
	if d.zstd == nil {
		if d.zstd, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(uint64(d.max))); err != nil {
			return nil, err
		}
	}
	out, err = d.zstd.DecodeAll(src, d.buf[:0])
	if errors.Is(err, zstd.ErrWindowSizeExceeded) {
		out, err = d.expandWide(src)
	}
	if errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		err = fmt.Errorf("%w: %w", ErrTooLarge, err)
	}
	return out, err
}

// expandWide is for frames that declare a window above the limit, as Java's
// streaming encoder does for the smallest batch. The decoder has one limit for
// window and size, so here the buffer's capacity bounds the size.
func (d *Decompressor) expandWide(src []byte) (_ []byte, err error) {
	if d.wide == nil {
		if d.wide, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecodeAllCapLimit(true)); err != nil {
			return nil, err
		}
	}
	if cap(d.buf) < d.max {
		d.buf = make([]byte, 0, d.max)
	}
	out, err := d.wide.DecodeAll(src, d.buf[:0:d.max])
	if err == nil && len(out) > d.max {
		err = ErrTooLarge
	}
	return out, err
}
