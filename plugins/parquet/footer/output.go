package footer

import (
	"bufio"
	"io"

	"github.com/parquet-go/parquet-go/format"
)

// Output counts and checksums a file's body, and ends it with a sealed footer.
type Output struct {
	w     *bufio.Writer
	bytes int64
	crc   uint32
}

// NewOutput begins a file.
func NewOutput(to io.Writer) *Output {
	o := &Output{w: bufio.NewWriterSize(to, 32<<10)} // most pages are larger, and pass it by
	_, _ = o.Write([]byte("PAR1"))                   // into the buffer
	return o
}

// Offset is where the next byte goes.
func (o *Output) Offset() int64 { return o.bytes }

func (o *Output) Write(b []byte) (int, error) {
	n, err := o.w.Write(b)
	o.bytes += int64(n)
	o.crc = Sum(o.crc, b[:n])
	return n, err
}

// Finish ends the file with meta, to which it adds f.
func (o *Output) Finish(meta *format.FileMetaData, f *Footer) error {
	for _, kv := range f.Encode() {
		meta.KeyValueMetadata = append(meta.KeyValueMetadata, format.KeyValue{Key: kv.Key, Value: kv.Value})
	}
	foot, err := encodeMetadata(meta)
	if err != nil {
		return err
	}
	if err := seal(foot, o.bytes, o.crc); err != nil {
		return err
	}
	if _, err := o.w.Write(foot); err != nil {
		return err
	}
	return o.w.Flush()
}
