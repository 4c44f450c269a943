package content

import (
	"bytes"
	"context"
	"errors"
	"io"

	"golang.org/x/sys/unix"
)

// Head returns the first 4 KiB of the content, or as much as can be expanded. It
// moves the position.
func (r *Reader) Head() ([]byte, error) {
	head := r.begin
	if r.Compressed() {
		if err := r.rewind(); err != nil {
			return nil, err
		}
		head, _ = io.ReadAll(io.LimitReader(r, beginning)) // damage is reported when the records get there
	}
	if isTar(head) {
		return nil, notText("a tar archive; unpack it")
	}
	if r.Latecomer() {
		return head, refuseNested(head)
	}
	return head, nil
}

// Section returns what there is of the content between two positions. It moves the position.
func (r *Reader) Section(ctx context.Context, from, to int64) ([]byte, error) {
	if err := r.SeekTo(ctx, from); err != nil {
		return nil, err
	}
	b, err := io.ReadAll(io.LimitReader(r, to-from))
	if errors.Is(err, ErrCut) || errors.Is(err, ErrCorrupt) {
		return b, nil // damage is reported when the records get there
	}
	return b, err
}

// LeadingNULs counts the zero bytes at the start of the content, which a writer
// without O_APPEND leaves when its file is truncated. It moves the position.
func (r *Reader) LeadingNULs(ctx context.Context) (int64, error) {
	err := r.SeekTo(ctx, r.firstData())
	for buf := make([]byte, 64<<10); err == nil && ctx.Err() == nil; {
		var n int
		n, err = r.Read(buf)
		if text := bytes.TrimLeft(buf[:n], "\x00"); len(text) > 0 || err == io.EOF {
			return r.at - int64(len(text)), nil
		}
	}
	if err == nil {
		err = context.Cause(ctx)
	}
	return 0, err
}

// firstData is where the hole at the start of a sparse file ends, if the file
// system can tell.
func (r *Reader) firstData() int64 {
	if at, err := r.file.Seek(0, unix.SEEK_DATA); err == nil {
		return at
	}
	return 0
}
