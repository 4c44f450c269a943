package rawfile

import (
	"context"
	"io"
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
			if err := w.file.Columns[col].Copy(ctx, chunk); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *Writer) makeRoom(rows, size int64) (err error) {
	if w.groupRows+int(rows) > w.file.GroupRows(w.opt.RowGroupRows) || w.groupBytes+size > RowGroupBytes {
		err = w.EndRowGroup()
	}
	w.rows, w.bytes = w.rows+rows, w.bytes+size
	w.groupRows, w.groupBytes = w.groupRows+int(rows), w.groupBytes+size
	return err
}
