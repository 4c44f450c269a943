package tablefile

import (
	"io"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/footer"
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
	out     footer.Output
	pq      *parquet.Writer
	names   map[string]int // of the columns
	columns []*column
	leaves  []*leaf

	bytes, groupBytes int64
	groupRows         int
}

// NewWriter begins a file of a table's columns.
func NewWriter(to io.Writer, columns []sdk.Column, opt rawfile.Options) *Writer {
	w := &Writer{opt: opt, names: map[string]int{}}
	w.out.Reset(to)
	w.open(schemaOf(columns))
	free := w.leaves
	for i, c := range columns {
		w.columns, w.names[c.Name] = append(w.columns, newColumn(c.Type, free, 1, 0)), i
		free = free[len(w.columns[i].leaves):]
	}
	return w
}

func (w *Writer) open(schema *parquet.Schema) {
	options := []parquet.WriterOption{schema, parquet.Compression(w.opt.Codec), parquet.DefaultEncoding(&parquet.Plain),
		parquet.DataPageVersion(1), parquet.DataPageStatistics(false), parquet.PageBufferSize(pageBytes),
		parquet.WriteBufferSize(0), parquet.CreatedBy("twg", "1", "")}
	for _, path := range schema.Columns() {
		l := newLeaf(schema, path)
		if w.leaves = append(w.leaves, l); l.ranged != nil {
			options = append(options, parquet.SkipPageBounds(path...))
		}
	}
	w.pq = parquet.NewWriter(&w.out, options...)
	for i, out := range w.pq.ColumnWriters() {
		w.leaves[i].out = out
	}
}

// Bytes is about the size of the appended rows before compression.
func (w *Writer) Bytes() int64 { return w.bytes }

// Append adds the rows [from, to), which are of one stream of b. The table must have
// their contract's columns; any others are null. Nothing of b is kept.
func (w *Writer) Append(b *sdk.Batch, rows *table.Rows, from, to int) error {
	adders := w.bind(rows)
	for from < to {
		end := min(to, from+min(chunkRows, w.opt.RowGroupRows-w.groupRows))
		for _, add := range adders {
			for i := from; i < end; i++ {
				add(i, 0)
			}
		}
		w.addOrigin(b, rows, from, end)
		if err := w.flushChunk(end - from); err != nil {
			return err
		}
		from = end
	}
	return nil
}

func (w *Writer) bind(rows *table.Rows) []adder {
	arrays, adders := make([]arrow.Array, len(w.columns)), make([]adder, len(w.columns))
	for i, c := range rows.Contract.Columns {
		arrays[w.names[c.Name]] = rows.Columns[i]
	}
	for i, c := range w.columns {
		adders[i] = c.bind(arrays[i])
	}
	return adders
}

func (w *Writer) addOrigin(b *sdk.Batch, rows *table.Rows, from, to int) {
	l := w.leaves[len(w.leaves)-len(origin):]
	s := b.Frame.Stream(b.Frame.StreamIndex(rows.FrameRow(from)))
	for i := from; i < to; i++ {
		row := rows.FrameRow(i)
		l[0].add(parquet.FixedLenByteArrayValue(b.IDs[row*16:][:16]))
		l[1].add(text(s.Cluster))
		l[2].add(text(s.Topic))
		l[3].add(text(s.Incarnation))
		l[4].add(parquet.Int32Value(s.Partition))
		l[5].add(parquet.Int64Value(b.Frame.Position(row)))
		l[6].add(parquet.Int64Value(b.Frame.TimestampMS(row)))
	}
}

func (w *Writer) flushChunk(rows int) error {
	for _, l := range w.leaves {
		size, err := l.flush()
		if err != nil {
			return err
		}
		w.bytes, w.groupBytes = w.bytes+size, w.groupBytes+size
	}
	if w.groupRows += rows; w.groupRows >= w.opt.RowGroupRows {
		return w.EndRowGroup()
	}
	return nil
}

// GroupBytes is the part of Bytes whose pages are in memory until EndRowGroup.
func (w *Writer) GroupBytes() int64 { return w.groupBytes }

// EndRowGroup writes the pages out.
func (w *Writer) EndRowGroup() error {
	if w.groupRows == 0 {
		return nil
	}
	for _, l := range w.leaves {
		l.endRowGroup()
	}
	w.groupRows, w.groupBytes = 0, 0
	return w.pq.Flush()
}

// Finish completes the file.
func (w *Writer) Finish(f *footer.Footer) error {
	if err := w.EndRowGroup(); err != nil {
		return err
	}
	return w.out.Finish(w.pq, f, func(meta *format.FileMetaData) {
		for g := range meta.RowGroups {
			for i, l := range w.leaves {
				l.correct(&meta.RowGroups[g].Columns[i], g)
			}
		}
	})
}
