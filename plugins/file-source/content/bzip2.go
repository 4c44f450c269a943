package content

import (
	"compress/bzip2"
	"errors"
	"io"
)

type bzip2Expander struct{ bz io.Reader }

func (z *bzip2Expander) reset(in *io.SectionReader) error {
	z.bz = bzip2.NewReader(in)
	return nil
}

func (z *bzip2Expander) Read(b []byte) (int, error) {
	n, err := z.bz.Read(b)
	if errors.Is(err, bzip2.StructuralError("bad magic value in continuation file")) {
		err = errStray
	}
	return n, err
}

func (z *bzip2Expander) close() {}
