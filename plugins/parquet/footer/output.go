package footer

import (
	"bufio"
	"io"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// Output counts and checksums what a Parquet writer writes, and holds the
// file's end back, where the checksums are filled in.
type Output struct {
	w     *bufio.Writer
	bytes int64
	crc   uint32
	tail  []byte
	held  bool
}

// Reset begins a file.
func (o *Output) Reset(w io.Writer) {
	if o.w == nil {
		o.w = bufio.NewWriterSize(w, 256<<10)
	}
	o.w.Reset(w)
	*o = Output{w: o.w, tail: o.tail[:0]}
}

func (o *Output) Write(b []byte) (int, error) {
	if o.held {
		o.tail = append(o.tail, b...)
		return len(b), nil
	}
	n, err := o.w.Write(b)
	o.bytes += int64(n)
	o.crc = Sum(o.crc, b[:n])
	return n, err
}

// Finish ends the file that pq writes to o, whose row groups are all flushed.
// correct may change the metadata before it is sealed.
func (o *Output) Finish(pq *parquet.Writer, f *Footer, correct func(*format.FileMetaData)) (err error) {
	for _, kv := range f.Encode() {
		pq.SetKeyValueMetadata(kv.Key, kv.Value)
	}
	o.held = true
	if err := pq.Close(); err != nil {
		return err
	}
	if o.tail, err = Edit(o.tail, correct); err != nil {
		return err
	}
	if err := Seal(o.tail, o.bytes, o.crc); err != nil {
		return err
	}
	if _, err := o.w.Write(o.tail); err != nil {
		return err
	}
	return o.w.Flush()
}
