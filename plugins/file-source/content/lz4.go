package content

import (
	"bufio"
	"io"

	"github.com/pierrec/lz4/v4"
)

// lz4Expander holds one block in both forms: up to 8 MiB, and twice that after lz4 -l.
type lz4Expander struct{ *lz4.Reader }

func (z lz4Expander) reset(in *io.SectionReader) error {
	z.Reset(bufio.NewReader(in))
	return nil
}

// close gives the blocks back to the library's pool.
func (z lz4Expander) close() { z.Reset(nil) }
