package rawfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"slices"
	"sync"

	"github.com/twg-io/twg/plugins/parquet/pages"
)

const magic = "PAR1"

// emptyFile has the raw columns, no rows, and so no offsets in its footer.
var emptyFile = sync.OnceValues(func() ([]byte, error) { return pages.Empty(schema) })

// Wrap puts content into the body of a raw file without rows. Readers that open
// every file below a directory then find nothing to trip over.
func Wrap(content []byte) ([]byte, error) {
	empty, err := emptyFile()
	if err != nil {
		return nil, err
	}
	return slices.Concat(empty[:len(magic)], content, empty[len(magic):]), nil
}

// Unwrap returns the content of a file that Wrap made.
func Unwrap(file []byte) ([]byte, error) {
	rest, begins := bytes.CutPrefix(file, []byte(magic))
	rest, ends := bytes.CutSuffix(rest, []byte(magic))
	if at := int64(len(rest)) - 4; begins && ends && at >= 0 {
		if n := at - int64(binary.LittleEndian.Uint32(rest[at:])); n >= 0 {
			return rest[:n], nil
		}
	}
	return nil, errors.New("it is not a complete Parquet file: it is cut short or damaged")
}
