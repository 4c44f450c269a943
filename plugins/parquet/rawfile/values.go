package rawfile

import (
	"encoding/binary"

	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk/frame"
)

// AddOrigin adds the id, stream, position and timestamp of a frame's rows [from, to) to
// the seven columns that raw files begin with and typed files end with.
func AddOrigin(c []*pages.Column, v frame.View, ids []byte, s *frame.Stream, from, to int) {
	n := to - from
	c[colID].Fill(n, func(room []byte, first int) { copy(room, ids[16*(from+first):]) })
	c[colCluster].Repeat(n, s.Cluster)
	c[colTopic].Repeat(n, s.Topic)
	c[colIncarnation].Repeat(n, s.Incarnation)
	c[colPartition].Fill(n, func(room []byte, _ int) {
		for ; len(room) >= 4; room = room[4:] {
			binary.LittleEndian.PutUint32(room, uint32(s.Partition))
		}
	})
	c[colPosition].Fill(n, func(room []byte, first int) { putInt64s(room, from+first, v.Position) })
	c[colTimestamp].Fill(n, func(room []byte, first int) { putInt64s(room, from+first, v.TimestampMS) })
}

func putInt64s(room []byte, row int, valueOf func(row int) int64) {
	for ; len(room) >= 8; room, row = room[8:], row+1 {
		binary.LittleEndian.PutUint64(room, uint64(valueOf(row)))
	}
}

// addContent adds a row's key, value and headers, and returns their size.
func (w *Writer) addContent(v frame.View, i int) int64 {
	key, value := v.Key(i), v.Value(i)
	addOptional(w.file.Columns[colKey], key, 0, 0)
	addOptional(w.file.Columns[colValue], value, 0, 0)
	return int64(len(key)+len(value)) + w.addHeaders(v, i)
}

// addHeaders adds one entry with levels 0, 0 if the row has none, else one each, of
// which all but the first repeat.
func (w *Writer) addHeaders(v frame.View, i int) (size int64) {
	names, values := w.file.Columns[colHeaderName], w.file.Columns[colHeaderValue]
	from, to := v.Headers(i)
	if from == to {
		names.Null(0, 0)
		values.Null(0, 0)
	}
	for h := from; h < to; h++ {
		rep, name, value := min(h-from, 1), v.HeaderName(h), v.HeaderValue(h)
		names.Text(rep, name)
		addOptional(values, value, rep, 1)
		size += int64(len(name) + len(value))
	}
	return size
}

// addOptional adds a value that may be null: nil is, an empty slice is not. def is
// the definition level of null.
func addOptional(c *pages.Column, b []byte, rep, def int) {
	if b == nil {
		c.Null(rep, def)
	} else {
		c.Bytes(rep, b)
	}
}
