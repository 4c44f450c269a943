package content

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"os"

	"github.com/klauspost/compress/flate"
	"github.com/klauspost/compress/zip"
)

// zipExpander reads the only file of an archive.
type zipExpander struct {
	size  int64
	begin []byte
	entry *zip.File // nil: there is no central directory yet
	in    io.ReadCloser
	err   error // of opening the entry, which is reported with the content
}

// Unlisted reports whether the file is a zip archive that lacks its central directory.
// Its content is then the first of what may turn out to be several files, and breaks off.
func (r *Reader) Unlisted() bool {
	z, ok := r.expand.(*zipExpander)
	return ok && z.entry == nil && z.size > 0
}

func (z *zipExpander) reset(in *io.SectionReader) (err error) {
	z.close()
	if z.entry, err = onlyEntry(in, z.size); z.entry != nil {
		z.in, z.err = z.entry.Open()
	} else if err == nil {
		z.in = firstEntry(in, z.begin)
	}
	return err
}

func (z *zipExpander) Read(b []byte) (n int, err error) {
	if z.size == 0 {
		return 0, io.EOF
	}
	if z.err != nil {
		return 0, damageUnless(diskError(z.err), z.err)
	}
	if z.in == nil {
		return 0, io.ErrUnexpectedEOF
	}
	switch n, err = z.in.Read(b); {
	case z.entry == nil && err == io.EOF:
		err = io.ErrUnexpectedEOF
	case z.entry != nil && err != nil && err != io.EOF:
		err = damageUnless(diskError(err), err) // an archive with its directory does not break off
	}
	return n, err
}

func (z *zipExpander) close() {
	if z.in != nil {
		z.in.Close()
		z.in = nil
	}
}

func diskError(err error) error {
	if _, ok := errors.AsType[*os.PathError](err); ok {
		return err
	}
	return nil
}

// firstEntry goes by the first local header. It is nil unless that is of a file that can be read,
// and is deflated: nothing tells where a stored one ends.
func firstEntry(in *io.SectionReader, begin []byte) io.ReadCloser {
	const fixed = 30
	if len(begin) < fixed {
		return nil
	}
	field := func(at int) uint16 { return binary.LittleEndian.Uint16(begin[at:]) }
	extraAt := fixed + int(field(26))
	h := zip.FileHeader{Flags: field(6), Method: field(8), Name: string(begin[fixed:min(extraAt, len(begin))])}
	if h.Method != zip.Deflate || isClutter(&h) || refuseEntry(&h) != nil {
		return nil
	}
	return flate.NewReader(bufio.NewReader(io.NewSectionReader(in, int64(extraAt)+int64(field(28)), 1<<61)))
}
