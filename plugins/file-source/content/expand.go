package content

import (
	"bufio"
	"errors"
	"io"
	"sync"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// expander expands a compressed stream, with bounded memory.
type expander interface {
	io.Reader
	// reset begins with a new stream.
	reset(*io.SectionReader) error
	close()
}

// errStray ends a complete content that is followed by something else.
var errStray = errors.New("stray bytes follow the compressed content")

// gzipExpander reads members one after the other. Their headers are read with
// the content, so that a file that has none yet is a content without bytes.
type gzipExpander struct {
	in       *bufio.Reader
	gz       *gzip.Reader
	members  int
	inMember bool
}

// gzipReaders are costly to make, and a start reads the first line of every rotation.
var gzipReaders = sync.Pool{New: func() any { return new(gzip.Reader) }}

func (g *gzipExpander) reset(in *io.SectionReader) error {
	if g.gz == nil {
		g.gz = gzipReaders.Get().(*gzip.Reader)
	}
	g.in, g.members, g.inMember = bufio.NewReader(in), 0, false
	return nil
}

func (g *gzipExpander) Read(b []byte) (n int, err error) {
	for n == 0 && err == nil && len(b) > 0 {
		if !g.inMember {
			err = g.nextMember()
		} else if n, err = g.gz.Read(b); err == io.EOF {
			g.inMember, err = false, nil
		}
	}
	return n, err
}

func (g *gzipExpander) nextMember() error {
	magic, err := g.in.Peek(len(gzipMagic))
	if len(magic) == 0 {
		return err
	}
	if g.members > 0 && string(magic) != gzipMagic[:len(magic)] {
		return errStray
	}
	if err := g.gz.Reset(g.in); err == io.EOF {
		return io.ErrUnexpectedEOF
	} else if err != nil {
		return err
	}
	g.gz.Multistream(false)
	g.members, g.inMember = g.members+1, true
	return nil
}

func (g *gzipExpander) close() {
	if g.gz != nil {
		gzipReaders.Put(g.gz)
		g.gz = nil
	}
}

// maxWindow bounds the memory of one zstd stream: that of zstd --long.
const maxWindow = 128 << 20

type zstdExpander struct{ dec *zstd.Decoder }

func (z *zstdExpander) reset(in *io.SectionReader) (err error) {
	if z.dec == nil {
		z.dec, err = zstd.NewReader(nil, zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true), zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return err
		}
	}
	return z.dec.Reset(in)
}

func (z *zstdExpander) Read(b []byte) (int, error) { return z.dec.Read(b) }

func (z *zstdExpander) close() {
	if z.dec != nil {
		z.dec.Close()
	}
}
