// Package content reads a file's content as a stream of bytes, whatever the
// file is compressed with.
package content

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
)

var (
	// ErrShort: the content ends before the position that was asked for.
	ErrShort = errors.New("the content ends before that")
	// ErrCut: a compressed content breaks off. More may come, if the file is
	// still being written.
	ErrCut = errors.New("the compressed content breaks off")
	// ErrCorrupt: a compressed content cannot be expanded.
	ErrCorrupt = errors.New("the compressed content is damaged, or is none")
	// ErrForeign: the file is of a known format that holds no lines.
	ErrForeign = errors.New("it is not text")
)

// Reader is an open file. Positions are offsets in the content: of a
// compressed file, in what it expands to. Not safe for concurrent use.
type Reader struct {
	file   *os.File // nil in a Text
	data   io.ReaderAt
	in     io.Reader
	expand expander // nil: the file is not compressed
	suffix string   // the usual one of its compression
	at     int64
	stray  bool
	failed error // of an expander, which must not be asked again then
	owns   bool  // Close closes the file
	// begin and end are how the file began and ended when it was opened.
	begin []byte
	end   Witness
}

// Open opens the file at path. Its first bytes, or else the suffix of name, say
// what it is compressed with.
func Open(path, name string) (*Reader, error) {
	f, err := OpenFile(path)
	if err != nil {
		return nil, err
	}
	return Own(f, name)
}

// OpenFile opens a file without blocking, even if a pipe has taken its place.
func OpenFile(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_RDONLY|syscall.O_NONBLOCK, 0)
}

// Own reads an open file and sees to closing it.
func Own(f *os.File, name string) (*Reader, error) {
	r, err := Borrow(f, name)
	if err != nil {
		f.Close()
		return nil, err
	}
	r.owns = true
	return r, nil
}

// Borrow reads a file that the caller keeps open. Several readers may share it.
func Borrow(f *os.File, name string) (*Reader, error) {
	info, err := f.Stat()
	if err != nil {
		return nil, err
	}
	r := &Reader{file: f, data: f}
	if err := r.start(name, info.Size()); err != nil {
		return nil, err
	}
	return r, nil
}

func (r *Reader) start(name string, size int64) error {
	r.in = from(r.data, 0)
	err := r.remember(size)
	if err == nil {
		r.suffix = suffixOf(name, r.begin)
		r.expand, err = r.expander()
	}
	if r.expand != nil {
		r.in = r.expand
		err = r.rewind()
	}
	return err
}

func from(data io.ReaderAt, offset int64) *io.SectionReader {
	return io.NewSectionReader(data, offset, 1<<62)
}

// File is the open file itself, for Stat.
func (r *Reader) File() *os.File { return r.file }

// Compressed reports whether positions are not those of the file.
func (r *Reader) Compressed() bool { return r.expand != nil }

// Stray reports whether bytes behind the compressed content were ignored.
func (r *Reader) Stray() bool { return r.stray }

// Broken reports whether reading has met damage, or a content that breaks off.
func (r *Reader) Broken() bool { return r.failed != nil && r.failed != io.EOF }

// Ended reports whether a compressed content was read to its end, and found whole.
func (r *Reader) Ended() bool { return r.failed == io.EOF }

// Position is where the next Read begins.
func (r *Reader) Position() int64 { return r.at }

// Read implements io.Reader. What is wrong with a compressed content is
// ErrCut or ErrCorrupt.
func (r *Reader) Read(b []byte) (int, error) {
	if r.failed != nil {
		return 0, r.failed
	}
	n, err := r.in.Read(b)
	r.at += int64(n)
	if r.expand != nil {
		if errors.Is(err, errStray) {
			r.stray, err = true, io.EOF
		}
		err = judge(err)
		r.failed = err
	}
	return n, err
}

// judge tells a damaged content from a file that cannot be read.
func judge(err error) error {
	var path *os.PathError
	switch {
	case err == nil, err == io.EOF, errors.As(err, &path), errors.Is(err, ErrCorrupt):
		return err
	case errors.Is(err, io.ErrUnexpectedEOF):
		return ErrCut
	}
	return fmt.Errorf("%w: %v", ErrCorrupt, err)
}

// SeekTo goes to a position. A compressed content is expanded up to there.
func (r *Reader) SeekTo(ctx context.Context, position int64) error {
	if r.expand == nil {
		return r.seekPlain(position)
	}
	if position < r.at || r.failed != nil {
		if err := r.rewind(); err != nil {
			return err
		}
	}
	return r.discard(ctx, position)
}

func (r *Reader) seekPlain(position int64) error {
	info, err := r.file.Stat()
	if err != nil {
		return err
	}
	if position > info.Size() {
		return fmt.Errorf("%w: it has %d bytes", ErrShort, info.Size())
	}
	r.in, r.at = from(r.data, position), position
	return nil
}

// rewind begins a compressed content again.
func (r *Reader) rewind() error {
	r.at, r.failed = 0, nil
	return r.expand.reset(from(r.data, 0))
}

func (r *Reader) discard(ctx context.Context, position int64) error {
	buf := make([]byte, 64<<10)
	for r.at < position {
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		n, err := r.Read(buf[:min(int64(len(buf)), position-r.at)])
		if n == 0 && err == io.EOF {
			return fmt.Errorf("%w: it has %d bytes", ErrShort, r.at)
		}
		if n == 0 && err != nil {
			return err
		}
	}
	return nil
}

// Close closes the file, unless it was borrowed.
func (r *Reader) Close() error {
	if r.expand != nil {
		r.expand.close()
	}
	if !r.owns {
		return nil
	}
	return r.file.Close()
}
