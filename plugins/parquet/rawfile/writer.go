package rawfile

import (
	"io"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk/frame"
)

// RowGroupBytes: a row group ends after so many bytes of rows, whatever the
// number of rows: its compressed pages are held in memory until it ends.
const RowGroupBytes = 64 << 20

// WriterBytes is about what a Writer has besides: an open page for each column, and
// the file's end.
const WriterBytes = 7 << 20

// rowOverhead is what the fixed columns add to a row's estimated size.
const rowOverhead = 48

// Options of a Writer.
type Options struct {
	Codec        *pages.Codec // nil: no compression
	RowGroupRows int
}

// Writer writes one file. After an error it must be given up. Not safe for concurrent use.
type Writer struct {
	opt  Options
	file *pages.Writer

	rows       int64
	bytes      int64
	groupRows  int
	groupBytes int64
}

// NewWriter begins a file.
func NewWriter(to io.Writer, opt Options) *Writer {
	w := &Writer{opt: opt, file: pages.NewWriter(to, schema, opt.Codec, pages.MaxPageBytes)}
	for _, c := range w.file.Columns[colKey:] {
		c.SkipBounds()
	}
	return w
}

// Rows is the number of rows of the file; Bytes is their estimated size
// before compression.
func (w *Writer) Rows() int64  { return w.rows }
func (w *Writer) Bytes() int64 { return w.bytes }

// Append adds the frame's rows [from, to), all of stream s. ids holds the
// record ids of all rows of the frame. Nothing of v is kept.
func (w *Writer) Append(v frame.View, ids []byte, s frame.Stream, from, to int) error {
	for from < to {
		end, full := w.fillGroup(v, from, to)
		AddOrigin(w.file.Columns, v, ids, &s, from, end)
		if from = end; full {
			if err := w.EndRowGroup(); err != nil {
				return err
			}
		}
	}
	return nil
}

// fillGroup adds the content of rows until the row group is full.
func (w *Writer) fillGroup(v frame.View, from, to int) (end int, full bool) {
	for end = from; end < to && !full; end++ {
		size := rowOverhead + w.addContent(v, end)
		w.rows, w.bytes = w.rows+1, w.bytes+size
		w.groupRows, w.groupBytes = w.groupRows+1, w.groupBytes+size
		full = w.groupRows >= w.file.GroupRows(w.opt.RowGroupRows) || w.groupBytes >= RowGroupBytes
	}
	return end, full
}

// Finish completes the file. f's checksums are of what was really written.
func (w *Writer) Finish(f *footer.Footer) error { return w.file.Finish(f) }

// GroupBytes is the part of Bytes whose pages are in memory until EndRowGroup.
func (w *Writer) GroupBytes() int64 { return w.groupBytes }

// EndRowGroup writes the pages out.
func (w *Writer) EndRowGroup() error {
	w.groupRows, w.groupBytes = 0, 0
	return w.file.EndRowGroup()
}

// Empty writes a file of no rows.
func Empty(to io.Writer, f *footer.Footer) error { return NewWriter(to, Options{}).Finish(f) }
