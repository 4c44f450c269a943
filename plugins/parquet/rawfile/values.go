package rawfile

import (
	"github.com/twg-io/twg/plugins/parquet/pages"
	"github.com/twg-io/twg/sdk/frame"
)

// AddOrigin adds the id, stream, position and timestamp of a frame's row i to the seven
// columns that raw files begin with and typed files end with.
func AddOrigin(c []*pages.Column, v frame.View, ids []byte, s *frame.Stream, i int) {
	c[colID].Fixed(0, ids[i*16:][:16])
	c[colCluster].Text(0, s.Cluster)
	c[colTopic].Text(0, s.Topic)
	c[colIncarnation].Text(0, s.Incarnation)
	c[colPartition].Int32(0, s.Partition)
	c[colPosition].Int64(0, v.Position(i))
	c[colTimestamp].Int64(0, v.TimestampMS(i))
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
