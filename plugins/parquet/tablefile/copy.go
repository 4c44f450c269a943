package tablefile

import (
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/rawfile"
)

// Copy adds all rows of another file of the table. Columns that it lacks are null.
func (w *Writer) Copy(ctx context.Context, r io.ReaderAt, size int64) error {
	from, err := parquet.OpenFile(r, size, parquet.SkipBloomFilters(true), parquet.SkipPageIndex(true))
	if err != nil {
		return err
	}
	sources, err := w.match(from.Schema())
	if err != nil {
		return err
	}
	for i, rows := range from.RowGroups() {
		if err := w.makeRoom(int(rows.NumRows()), from.Metadata().RowGroups[i].TotalByteSize); err != nil {
			return err
		}
		if err := w.copyRowGroup(ctx, rows, sources); err != nil {
			return err
		}
	}
	return nil
}

// match returns, by the index of each leaf, that of the same column in a file.
func (w *Writer) match(from *parquet.Schema) (map[int]int, error) {
	sources := map[int]int{}
	for i, path := range from.Columns() {
		theirs, _ := from.Lookup(path...)
		ours, ok := w.schema.Lookup(path...)
		if !ok || ours.Node.Type().Kind() != theirs.Node.Type().Kind() {
			return nil, fmt.Errorf("its column %q is not the table's", strings.Join(path, "."))
		}
		sources[ours.ColumnIndex] = i
	}
	return sources, nil
}

func (w *Writer) makeRoom(rows int, size int64) (err error) {
	if w.groupRows+rows > w.file.GroupRows(w.opt.RowGroupRows) || w.groupBytes+size > rawfile.RowGroupBytes {
		err = w.EndRowGroup()
	}
	w.groupRows, w.groupBytes = w.groupRows+rows, w.groupBytes+size
	return err
}

func (w *Writer) copyRowGroup(ctx context.Context, rows parquet.RowGroup, sources map[int]int) error {
	for i, l := range w.file.Columns {
		if source, ok := sources[i]; !ok {
			for range rows.NumRows() {
				l.Null(0, 0)
			}
		} else if err := l.Copy(ctx, rows.ColumnChunks()[source]); err != nil {
			return err
		}
	}
	return nil
}
