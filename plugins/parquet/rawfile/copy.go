package rawfile

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/parquet-go/parquet-go"
)

// Copy adds all rows of another raw file.
func (w *Writer) Copy(ctx context.Context, r io.ReaderAt, size int64) error {
	from, err := OpenFile(r, size)
	if err != nil {
		return err
	}
	for i, group := range from.pq.RowGroups() {
		if err := w.makeRoom(group.NumRows(), from.pq.Metadata().RowGroups[i].TotalByteSize); err != nil {
			return err
		}
		for col, chunk := range group.ColumnChunks() {
			err := EachPage(ctx, chunk, func(values []parquet.Value) error {
				_, err := w.pq.ColumnWriters()[col].WriteRowValues(values)
				return err
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Writer) makeRoom(rows, size int64) (err error) {
	if w.groupRows+int(rows) > w.opt.RowGroupRows || w.groupBytes+size > RowGroupBytes {
		err = w.EndRowGroup()
	}
	w.rows, w.bytes = w.rows+rows, w.bytes+size
	w.groupRows, w.groupBytes = w.groupRows+int(rows), w.groupBytes+size
	return err
}

// EachPage calls f with the values of each page, which are good until f returns. In
// twg's files a page has whole rows.
func EachPage(ctx context.Context, chunk parquet.ColumnChunk, f func([]parquet.Value) error) error {
	pages := chunk.Pages()
	defer pages.Close()
	var values []parquet.Value
	for left := chunk.NumValues(); left > 0; left -= int64(len(values)) {
		page, err := pages.ReadPage()
		if err != nil {
			return fmt.Errorf("read a page with %d values to go: %w", left, err)
		}
		if values, err = valuesOf(page, values); err == nil {
			err = f(values)
		}
		parquet.Release(page)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

func valuesOf(page parquet.Page, buf []parquet.Value) ([]parquet.Value, error) {
	buf = slices.Grow(buf[:0], int(page.NumValues()))[:page.NumValues()]
	for r, rest := page.Values(), buf; len(rest) > 0; {
		n, err := r.ReadValues(rest)
		if n == 0 {
			return nil, fmt.Errorf("a page lacks %d values: %w", len(rest), cmp.Or(err, io.ErrNoProgress))
		}
		rest = rest[n:]
	}
	return buf, nil
}
