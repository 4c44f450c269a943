package tablefile

import (
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/table"
)

const (
	// chunkRows are converted at a time.
	chunkRows = 512
	pageBytes = 128 << 10

	// WriterBytes and, for each leaf, LeafBytes are about what a Writer holds when it has
	// few rows. A page that is being filled takes up to PageBytes more.
	WriterBytes = 256<<10 + 7*pageBytes
	LeafBytes   = 64 << 10
	PageBytes   = 2 * pageBytes
)

// Writer writes one file. After an error it must be given up. Not safe for concurrent use.
type Writer struct {
	opt     rawfile.Options
	schema  *parquet.Schema
	file    *pages.Writer
	names   map[string]int // of the columns
	columns []*column

	bytes, groupBytes int64
	groupRows         int
}

// NewWriter begins a file of a table's columns.
func NewWriter(to io.Writer, columns []sdk.Column, opt rawfile.Options) *Writer {
	w := &Writer{opt: opt, schema: schemaOf(columns), names: map[string]int{}}
	w.file = pages.NewWriter(to, w.schema, opt.Codec, pageBytes)
	free := w.file.Columns
	for i, c := range columns {
		w.columns, w.names[c.Name] = append(w.columns, newColumn(c.Type, free, 1, 0)), i
		free = free[len(w.columns[i].leaves):]
	}
	return w
}

// Bytes is about the size of the appended rows before compression.
func (w *Writer) Bytes() int64 { return w.bytes }

// Append adds the rows [from, to), which are of one stream of b. The table must have
// their contract's columns; any others are null. Nothing of b is kept.
func (w *Writer) Append(b *sdk.Batch, rows *table.Rows, from, to int) error {
	adders := w.bind(rows)
	for from < to {
		end := min(to, from+min(chunkRows, w.file.GroupRows(w.opt.RowGroupRows)-w.groupRows))
		for _, add := range adders {
			add(from, end)
		}
		w.addOrigin(b, rows, from, end)
		if err := w.grew(end - from); err != nil {
			return err
		}
		from = end
	}
	return nil
}

func (w *Writer) bind(rows *table.Rows) []rowsAdder {
	arrays, adders := make([]arrow.Array, len(w.columns)), make([]rowsAdder, len(w.columns))
	for i, c := range rows.Contract.Columns {
		arrays[w.names[c.Name]] = rows.Columns[i]
	}
	for i, c := range w.columns {
		adders[i] = c.bindRows(arrays[i])
	}
	return adders
}

func (w *Writer) addOrigin(b *sdk.Batch, rows *table.Rows, from, to int) {
	l := w.file.Columns[len(w.file.Columns)-len(origin):]
	s := b.Frame.Stream(b.Frame.StreamIndex(rows.FrameRow(from)))
	for from < to {
		first, n := rows.FrameRow(from), 1
		for from+n < to && rows.FrameRow(from+n) == first+n {
			n++
		}
		rawfile.AddOrigin(l, b.Frame, b.IDs, &s, first, first+n)
		from += n
	}
}

func (w *Writer) grew(rows int) error {
	var size int64
	for _, l := range w.file.Columns {
		size += l.Size()
	}
	w.bytes, w.groupBytes = size, w.groupBytes+size-w.bytes
	if w.groupRows += rows; w.groupRows >= w.file.GroupRows(w.opt.RowGroupRows) {
		return w.EndRowGroup()
	}
	return nil
}

// GroupBytes is the part of Bytes whose pages are in memory until EndRowGroup.
func (w *Writer) GroupBytes() int64 { return w.groupBytes }

// EndRowGroup writes the pages out.
func (w *Writer) EndRowGroup() error {
	w.groupRows, w.groupBytes = 0, 0
	return w.file.EndRowGroup()
}

// Finish completes the file.
func (w *Writer) Finish(f *footer.Footer) error { return w.file.Finish(f) }
