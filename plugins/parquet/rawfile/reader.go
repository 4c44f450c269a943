package rawfile

import (
	"context"
	"fmt"
	"io"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
)

// File reads rows of a file back. Not safe for concurrent use.
type File struct{ pq *parquet.File }

// OpenFile opens a file of size bytes. The reader stays the caller's.
func OpenFile(r io.ReaderAt, size int64) (*File, error) {
	pq, err := parquet.OpenFile(r, size, parquet.SkipBloomFilters(true), parquet.FileSchema(schema))
	if err != nil {
		return nil, err
	}
	if err := checkColumns(pq.Metadata()); err != nil {
		return nil, err
	}
	return &File{pq}, nil
}

// checkColumns refuses a file whose columns are not the raw ones.
func checkColumns(meta *format.FileMetaData) error {
	if got := len(meta.Schema); got != len(wantElements) {
		return fmt.Errorf("it has %d elements in its schema, and raw files have %d", got, len(wantElements))
	}
	for i, e := range meta.Schema {
		if e.Name != wantElements[i] && i > 0 {
			return fmt.Errorf("column %d is %q, and raw files have %q there", i, e.Name, wantElements[i])
		}
	}
	for i, group := range meta.RowGroups {
		if got := len(group.Columns); got != numColumns {
			return fmt.Errorf("row group %d has %d columns, and raw files have %d", i, got, numColumns)
		}
	}
	return nil
}

// wantElements are the names in a raw file's schema; the first is the root's,
// which may be anything.
var wantElements = []string{"", "_twg_record_id", "cluster", "topic", "incarnation", "partition", "position", "timestamp_ms",
	"key", "value", "headers", "list", "element", "name", "value"}

// Rows calls each for the rows of stream s in the interval, ascending by
// position. The record and id are good until it returns. Memory is some pages a
// column, and 32 bytes for each row that is read of a row group; or of the whole file,
// for a stream whose rows do not ascend there.
func (f *File) Rows(ctx context.Context, s frame.Stream, in coverage.Interval, each func(r *frame.Record, id []byte) error) error {
	return f.RowsOf(ctx, []Range{{s, in}}, func(_ int, r *frame.Record, id []byte) error { return each(r, id) })
}

// RowsOf is Rows for ranges that do not overlap, and names the range of each row by its
// index. Streams alternate as they do in the file, so that its values are read only once.
func (f *File) RowsOf(ctx context.Context, ranges []Range, each eachRow) error {
	s := newSearch(f, ranges)
	ascending, jumbled, err := s.divide(ctx)
	var refs []ref
	for g := 0; g < len(f.pq.RowGroups()) && err == nil; g++ {
		refs = refs[:0]
		if err = s.scan(ctx, g, ascending, func(_ *sought, r ref) { refs = append(refs, r) }); err == nil {
			err = f.readAll(refs, each)
		}
	}
	for i := 0; i < len(jumbled) && err == nil; i++ {
		if refs, err = s.sorted(ctx, jumbled[i]); err == nil {
			err = f.readAll(refs, each)
		}
	}
	return err
}

type eachRow = func(in int, r *frame.Record, id []byte) error

// readAll reads rows in any order.
func (f *File) readAll(refs []ref, each eachRow) error {
	for len(refs) > 0 {
		n := 1
		for n < len(refs) && refs[n].group == refs[0].group && refs[n].row > refs[n-1].row {
			n++
		}
		if err := f.read(refs[:n], each); err != nil {
			return err
		}
		refs = refs[n:]
	}
	return nil
}

// read reads rows of one row group, ascending.
func (f *File) read(refs []ref, each eachRow) error {
	chunks := f.pq.RowGroups()[refs[0].group].ColumnChunks()
	rd := rowReader{}
	for i, col := range []int{colID, colTimestamp, colKey, colValue, colHeaderName, colHeaderValue} {
		rd.cur[i] = newCursor(chunks[col])
		defer rd.cur[i].close()
	}
	for _, r := range refs {
		if err := rd.row(r.row); err != nil {
			return err
		}
		rd.rec.Position = r.position
		if err := each(r.in, &rd.rec, rd.id); err != nil {
			return err
		}
	}
	return nil
}

// rowReader puts rows together from their columns.
type rowReader struct {
	cur [6]*cursor
	rec frame.Record
	id  []byte
}

func (rd *rowReader) row(row int64) error {
	var v [4]parquet.Value
	for i := range v {
		var err error
		if v[i], err = rd.cur[i].one(row); err != nil {
			return err
		}
	}
	rd.id = v[0].ByteArray()
	if len(rd.id) != 16 {
		return fmt.Errorf("row %d has a record id of %d bytes", row, len(rd.id))
	}
	rd.rec.TimestampMS, rd.rec.Key, rd.rec.Value = v[1].Int64(), orNull(v[2]), orNull(v[3])
	return rd.headers(row)
}

// headers: a name with definition level 0 means that there is none.
func (rd *rowReader) headers(row int64) error {
	names, err := rd.cur[4].all(row)
	if err != nil {
		return err
	}
	values, err := rd.cur[5].all(row)
	if err != nil {
		return err
	}
	rd.rec.Headers = rd.rec.Headers[:0]
	if len(names) != len(values) {
		return fmt.Errorf("row %d has %d header names and %d values", row, len(names), len(values))
	}
	for i, n := range names {
		if n.DefinitionLevel() > 0 {
			rd.rec.Headers = append(rd.rec.Headers, frame.Header{Name: string(n.ByteArray()), Value: orNull(values[i])})
		}
	}
	return nil
}

// orNull: null is nil, and an empty value is not.
func orNull(v parquet.Value) []byte {
	if v.IsNull() {
		return nil
	}
	if b := v.ByteArray(); b != nil {
		return b
	}
	return []byte{}
}
