// Package pages writes Parquet files whose pages are compressed on all cores.
//
// parquet-go's writer compresses a column's pages one after the other, and most of a
// raw file is one column. Here the caller only copies values into pages, and each full
// page is encoded beside it. That work touches nothing but memory: the caller writes the
// file, whose bytes do not depend on the number of cores.
package pages

import (
	"bytes"
	"fmt"
	"io"
	"math"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

// Writer writes one file. After an error it must be given up, which needs no call.
// Not safe for concurrent use.
type Writer struct {
	// Columns are the schema's leaves.
	Columns []*Column

	schema  *parquet.Schema
	out     *footer.Output
	groups  []format.RowGroup
	indexes []format.OffsetIndex // of each chunk, in the file's order
}

// NewWriter begins a file. pageBytes is a power of two, at most MaxPageBytes.
func NewWriter(to io.Writer, schema *parquet.Schema, codec *Codec, pageBytes int) *Writer {
	w := &Writer{schema: schema, out: footer.NewOutput(to)}
	for _, path := range schema.Columns() {
		leaf, _ := schema.Lookup(path...)
		leaf.Path = path // Lookup gives only its last part
		w.Columns = append(w.Columns, newColumn(leaf, codec, pageBytes))
	}
	return w
}

// A chunk's metadata stays in memory until the file is finished. A wide table is not
// crowded by a few row groups.
const crowdedChunks, crowdedGroups = 8192, 16

// GroupRows is the number of rows at which the next row group ends: as many as are
// wanted, or any number once the file is crowded.
func (w *Writer) GroupRows(wanted int) int {
	if len(w.indexes) >= crowdedChunks && len(w.groups) >= crowdedGroups {
		return math.MaxInt
	}
	return wanted
}

// EndRowGroup waits for the pages of the rows that were added, and writes them out.
func (w *Writer) EndRowGroup() error {
	rows := w.Columns[0].rows
	if rows == 0 {
		return nil
	}
	if len(w.groups) == parquet.MaxRowGroups {
		return fmt.Errorf("a file can have at most %d row groups: lower max_file_bytes", parquet.MaxRowGroups)
	}
	chunks := make([]chunk, len(w.Columns))
	for i, c := range w.Columns {
		if c.rows != rows {
			return fmt.Errorf("column %q has %d rows in a row group of %d", c.leaf.Path, c.rows, rows)
		}
		chunks[i] = c.endChunk()
	}
	return w.writeGroup(chunks, rows)
}

func (w *Writer) writeGroup(chunks []chunk, rows int64) error {
	group := format.RowGroup{NumRows: rows, FileOffset: w.out.Offset(), Ordinal: int16(len(w.groups))}
	for _, c := range chunks {
		if err := c.writeTo(w.out); err != nil {
			return err
		}
		group.Columns = append(group.Columns, format.ColumnChunk{MetaData: c.meta})
		group.TotalByteSize += c.meta.TotalUncompressedSize
		group.TotalCompressedSize += c.meta.TotalCompressedSize
		w.indexes = append(w.indexes, c.index)
	}
	w.groups = append(w.groups, group)
	return nil
}

// Finish completes the file. f's checksums are of what was really written.
func (w *Writer) Finish(f *footer.Footer) error {
	if err := w.EndRowGroup(); err != nil {
		return err
	}
	if err := w.writeIndexes(); err != nil {
		return err
	}
	meta, err := describe(w.schema)
	if err != nil {
		return err
	}
	footer.DropPartialBounds(w.groups)
	meta.RowGroups = w.groups
	for _, group := range w.groups {
		meta.NumRows += group.NumRows
	}
	return w.out.Finish(meta, f)
}

func (w *Writer) writeIndexes() error {
	encoder := thrift.NewEncoder(new(thrift.CompactProtocol).NewWriter(w.out))
	for i := range w.indexes {
		c := &w.groups[i/len(w.Columns)].Columns[i%len(w.Columns)]
		c.OffsetIndexOffset = w.out.Offset()
		if err := encoder.Encode(&w.indexes[i]); err != nil {
			return err
		}
		c.OffsetIndexLength = int32(w.out.Offset() - c.OffsetIndexOffset)
	}
	return nil
}

// Empty returns a file that has the schema, no rows and none of twg's metadata.
func Empty(schema *parquet.Schema) ([]byte, error) {
	var b bytes.Buffer
	err := parquet.NewWriter(&b, schema, parquet.CreatedBy("twg", "1", ""), parquet.WriteBufferSize(0)).Close()
	return b.Bytes(), err
}

// describe returns the metadata of an empty file: parquet-go has no other way to put a
// schema in a footer's terms.
func describe(schema *parquet.Schema) (*format.FileMetaData, error) {
	empty, err := Empty(schema)
	if err != nil {
		return nil, err
	}
	f, err := parquet.OpenFile(bytes.NewReader(empty), int64(len(empty)))
	if err != nil {
		return nil, err
	}
	return f.Metadata(), nil
}
