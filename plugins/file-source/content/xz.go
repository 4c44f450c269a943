package content

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"runtime/debug"

	"github.com/ulikunitz/xz"
	"github.com/ulikunitz/xz/lzma"
)

// maxDictionary is that of xz -9. It grows by doubling, so it takes less than maxWindow meanwhile.
const maxDictionary = 64 << 20

// xzExpander reads streams one after the other, to tell padding and stray bytes from one that breaks off.
type xzExpander struct {
	in      xzInput
	stream  *xz.Reader // nil between streams
	streams int
	unswept int // bytes expanded since the last sweep
}

func (x *xzExpander) reset(in *io.SectionReader) error {
	*x = xzExpander{in: xzInput{Reader: bufio.NewReader(in)}}
	return nil
}

func (x *xzExpander) Read(b []byte) (n int, err error) {
	for n == 0 && err == nil && len(b) > 0 {
		if x.stream == nil {
			err = x.nextStream()
		} else if n, err = x.stream.Read(b); err != nil {
			err = x.endStream(err)
		}
	}
	x.sweep(n)
	return n, err
}

// sweep frees old dictionaries. The library grows a new one for each block, and at the
// collector's own pace, five times the size of one would be resident.
func (x *xzExpander) sweep(expanded int) {
	if x.unswept += expanded; x.unswept >= maxDictionary/4 {
		x.unswept = 0
		debug.FreeOSMemory()
	}
}

func (x *xzExpander) nextStream() error {
	x.in.skipPadding()
	magic, err := x.in.Peek(len(xzMagic))
	if len(magic) == 0 {
		return err
	}
	if x.streams > 0 && string(magic) != xzMagic[:len(magic)] {
		return errStray
	}
	x.streams++
	x.stream, err = xz.ReaderConfig{DictCap: maxDictionary, SingleStream: true}.NewReader(&x.in)
	return err
}

// endStream returns nil for a whole stream. The library has then asked for a byte behind
// it, and has not got io.EOF; only the text of its error says so.
func (x *xzExpander) endStream(err error) error {
	x.stream = nil
	switch large, ok := errors.AsType[*lzma.ErrDictSize](err); {
	case ok:
		return dictionaryError(large.HeaderDictSize)
	case err.Error() != "xz: unexpected data after stream":
		return damageUnless(x.in.failed, err)
	case x.in.failed == nil:
		return x.in.UnreadByte()
	}
	x.in.failed = nil // Peek meets it again
	return nil
}

func (x *xzExpander) close() {}

// damageUnless blames the content if its input has not failed. Damage, too, can make a decoder run out of bytes.
func damageUnless(failed, err error) error {
	if failed != nil {
		return failed
	}
	return fmt.Errorf("%w: %v", ErrCorrupt, err)
}

// xzInput never returns io.EOF, which the library takes for a stream's end if it comes between blocks.
type xzInput struct {
	*bufio.Reader
	failed error
}

func (in *xzInput) Read(b []byte) (n int, err error) {
	if n, in.failed = in.Reader.Read(b); in.failed == io.EOF {
		in.failed = io.ErrUnexpectedEOF
	}
	return n, in.failed
}

func (in *xzInput) skipPadding() {
	const padding = "\x00\x00\x00\x00"
	for b, _ := in.Peek(len(padding)); string(b) == padding; b, _ = in.Peek(len(padding)) {
		_, _ = in.Discard(len(padding)) // they are buffered
	}
}

// dictionaryError is the size that a block demands. It counts as damage, but has another remedy.
type dictionaryError uint32

func (e dictionaryError) Error() string {
	return fmt.Sprintf("its xz dictionary of %d MiB is over the limit of %d MiB; expand it, or compress it with a preset up to xz -9",
		(int64(e)+1)>>20, maxDictionary>>20)
}

func (dictionaryError) Is(kind error) bool { return kind == ErrCorrupt }
