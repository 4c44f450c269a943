package rawfile

import (
	"io"
	"slices"

	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

// makePortable removes from a raw file's metadata what other readers trip
// over, and reports whether there was any.
func makePortable(meta *format.FileMetaData) (changed bool) {
	if id := &meta.Schema[1+colID]; id.LogicalType.Value != nil { // Spark refuses UUID
		id.LogicalType, changed = format.LogicalType{}, true
	}
	for _, group := range meta.RowGroups {
		for i, path := range schema.Columns() {
			changed = makeChunkPortable(&group.Columns[i], path) || changed
		}
	}
	return changed
}

// makeChunkPortable undoes two faults of parquet-go. A writer that is reused
// forgets its column paths. And the column index of a column without bounds
// claims that all values are empty, so that a filter on key finds nothing in
// Spark. Every column loses its index, since parquet-go cannot read an index
// with gaps.
func makeChunkPortable(c *format.ColumnChunk, path []string) (changed bool) {
	changed = c.ColumnIndexOffset != 0 || !slices.Equal(c.MetaData.PathInSchema, path)
	c.MetaData.PathInSchema = path
	c.ColumnIndexOffset, c.ColumnIndexLength = 0, 0
	return changed
}

// Repair is what turns a file of an earlier twg into one that every reader
// opens: keep its first Body bytes, and end it with Footer.
type Repair struct {
	Body   int64
	Footer []byte
}

// PlanRepair reads a file's footer. It returns nil if the file needs no repair.
func PlanRepair(r io.ReaderAt, size int64) (*Repair, error) {
	meta, body, err := footer.Metadata(r, size)
	if err == nil {
		err = checkColumns(meta)
	}
	if err != nil || !makePortable(meta) {
		return nil, err
	}
	end, err := footer.Reseal(meta)
	if err != nil {
		return nil, err
	}
	return &Repair{body, end}, nil
}
