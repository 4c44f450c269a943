package rawfile

import (
	"github.com/parquet-go/parquet-go"

	"github.com/twg-io/twg/sdk/frame"
)

// keys reads the stream and position of a row group's rows. What the bounds of a
// column already say of all rows is not read.
type keys struct {
	chunks    []parquet.ColumnChunk
	positions *cursor
	cursors   [len(streamColumns)]*cursor // nil: all rows have one value
	values    [len(streamColumns)]parquet.Value
}

func newKeys(chunks []parquet.ColumnChunk) *keys {
	k := &keys{chunks: chunks, positions: newCursor(chunks[colPosition])}
	for i, col := range streamColumns {
		if lo, hi, ok := bounds(chunks[col]); ok && chunks[col].Type().Compare(lo, hi) == 0 {
			k.values[i] = lo
		} else {
			k.cursors[i] = newCursor(chunks[col])
		}
	}
	return k
}

func (k *keys) close() {
	k.positions.close()
	for _, c := range k.cursors {
		if c != nil {
			c.close()
		}
	}
}

// mayHave reports whether the bounds allow a row of r.
func (k *keys) mayHave(r Range) bool {
	if lo, hi, ok := bounds(k.chunks[colPosition]); ok && (hi.Int64() < r.From || lo.Int64() >= r.Next) {
		return false
	}
	s := r.Stream
	for i, want := range [...]parquet.Value{parquet.ValueOf(s.Cluster), parquet.ValueOf(s.Topic), parquet.ValueOf(s.Incarnation), parquet.Int32Value(s.Partition)} {
		chunk := k.chunks[streamColumns[i]]
		if lo, hi, ok := bounds(chunk); ok && (chunk.Type().Compare(want, lo) < 0 || chunk.Type().Compare(want, hi) > 0) {
			return false
		}
	}
	return true
}

// read returns a row's position, and whether its stream may be another than that of
// the row before.
func (k *keys) read(row int64) (position int64, changed bool, _ error) {
	for i, c := range k.cursors {
		if c == nil {
			continue
		}
		v, err := c.one(row)
		if err != nil {
			return 0, false, err
		}
		if !parquet.Equal(v, k.values[i]) {
			k.values[i], changed = v.Clone(), true
		}
	}
	v, err := k.positions.one(row)
	return v.Int64(), changed || row == 0, err
}

// stream is that of the row which was read last.
func (k *keys) stream() frame.Stream {
	text := func(i int) string { return string(k.values[i].ByteArray()) }
	return frame.Stream{Cluster: text(0), Topic: text(1), Incarnation: text(2), Partition: k.values[3].Int32()}
}

// bounds are a column chunk's smallest and largest value, where it says. They
// are whole: the writer never cuts them short.
func bounds(c parquet.ColumnChunk) (lo, hi parquet.Value, ok bool) {
	if b, has := c.(interface {
		Bounds() (lo, hi parquet.Value, ok bool)
	}); has {
		return b.Bounds()
	}
	return lo, hi, false
}
