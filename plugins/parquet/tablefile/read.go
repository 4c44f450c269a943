package tablefile

import (
	"context"
	"io"

	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/plugins/parquet/pages"
)

// Read calls f with the stored values of some plain columns of each row, as text. A null,
// or a column that the file lacks, is "".
func Read(ctx context.Context, r io.ReaderAt, size int64, columns []string, f func([]string) error) error {
	file, err := parquet.OpenFile(r, size, parquet.SkipBloomFilters(true), parquet.SkipPageIndex(true))
	for i := 0; err == nil && i < len(file.RowGroups()); i++ {
		err = readRowGroup(ctx, file.RowGroups()[i], columns, f)
	}
	return err
}

func readRowGroup(ctx context.Context, rows parquet.RowGroup, names []string, f func([]string) error) (err error) {
	columns, row := make([][]string, len(names)), make([]string, len(names))
	for k := 0; err == nil && k < len(names); k++ {
		columns[k], err = readColumn(ctx, rows, names[k])
	}
	for i := int64(0); err == nil && i < rows.NumRows(); i++ {
		for k := range row {
			row[k] = columns[k][i]
		}
		err = f(row)
	}
	return err
}

func readColumn(ctx context.Context, rows parquet.RowGroup, name string) ([]string, error) {
	out, n := make([]string, rows.NumRows()), 0
	leaf, ok := rows.Schema().Lookup(name)
	if !ok {
		return out, nil
	}
	return out, pages.EachValue(ctx, rows.ColumnChunks()[leaf.ColumnIndex], func(v parquet.Value) {
		if n < len(out) && !v.IsNull() {
			out[n] = v.String()
		}
		n++
	})
}
