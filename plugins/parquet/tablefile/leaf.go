package tablefile

import (
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// leaf is a column of the file.
type leaf struct {
	path []string
	kind parquet.Kind
	out  *parquet.ColumnWriter

	values  []parquet.Value // not written yet
	scratch []byte          // what some of them point into

	// ranged is nil where parquet-go's own statistics are right.
	ranged *valueRange
	groups []bounds // of each finished row group, if ranged
}

func newLeaf(schema *parquet.Schema, path []string) *leaf {
	found, _ := schema.Lookup(path...)
	return &leaf{path: path, kind: found.Node.Type().Kind(), ranged: rangeFor(found.Node)}
}

func (l *leaf) add(v parquet.Value) { l.values = append(l.values, v) }

// flush writes the values that were added, and returns about their size.
func (l *leaf) flush() (size int64, err error) {
	size = 8 * int64(len(l.values))
	if l.ranged != nil && (l.kind == parquet.ByteArray || l.kind == parquet.FixedLenByteArray) {
		for i := range l.values {
			size += int64(len(l.values[i].ByteArray()))
		}
	}
	err = l.write(l.values)
	clear(l.values) // they point into a batch
	l.values, l.scratch = l.values[:0], l.scratch[:0]
	if cap(l.values) > 16*chunkRows { // after long lists
		l.values, l.scratch = nil, nil
	}
	return size, err
}

// write takes the values of whole rows.
func (l *leaf) write(values []parquet.Value) error {
	if l.ranged != nil {
		l.ranged.observe(values)
	}
	_, err := l.out.WriteRowValues(values)
	return err
}

func (l *leaf) endRowGroup() {
	if l.ranged != nil {
		l.groups = append(l.groups, l.ranged.take())
	}
}

// correct puts the leaf's bounds into its chunk of a row group. The column index goes:
// it has parquet-go's.
func (l *leaf) correct(c *format.ColumnChunk, rowGroup int) {
	c.ColumnIndexOffset, c.ColumnIndexLength = 0, 0
	stats := &c.MetaData.Statistics
	stats.Min, stats.Max = nil, nil
	if l.ranged != nil {
		stats.MinValue, stats.MaxValue = l.groups[rowGroup].min, l.groups[rowGroup].max
	}
}
