package pages

import (
	"bytes"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"

	"github.com/twg-io/twg/plugins/parquet/footer"
)

// chunk is a column's pages in one row group, and what the footer says of them.
type chunk struct {
	*layout
	pages []*page
	meta  format.ColumnMetaData
	index format.OffsetIndex
}

// writeTo writes the pages in order, each as soon as it is done.
func (c *chunk) writeTo(out *footer.Output) error {
	c.meta = format.ColumnMetaData{Type: format.Type(c.kind), PathInSchema: c.leaf.Path, Codec: c.codec.code()}
	for _, p := range c.pages {
		if <-p.done; p.err != nil {
			return p.err
		}
		c.note(p, out.Offset())
		if _, err := out.Write(p.stored); err != nil {
			return err
		}
		p.stored = nil
	}
	c.meta.DataPageOffset = c.index.PageLocations[0].Offset
	c.noteEncodings()
	c.meta.Statistics.MinValue, c.meta.Statistics.MaxValue = c.extremes()
	return nil
}

func (c *chunk) note(p *page, offset int64) {
	c.meta.TotalUncompressedSize += int64(p.plainSize)
	c.meta.TotalCompressedSize += int64(len(p.stored))
	if p.isDictionary {
		c.meta.DictionaryPageOffset = offset
		return
	}
	c.meta.NumValues += int64(p.count)
	c.meta.Statistics.NullCount += int64(p.nulls)
	c.index.PageLocations = append(c.index.PageLocations,
		format.PageLocation{Offset: offset, CompressedPageSize: int32(len(p.stored)), FirstRowIndex: p.firstRow})
}

func (c *chunk) noteEncodings() {
	m, last := &c.meta, c.pages[len(c.pages)-1]
	m.Encoding = []format.Encoding{format.Plain}
	m.EncodingStats = []format.PageEncodingStats{{PageType: format.DataPage, Encoding: last.encoding(), Count: int32(len(c.index.PageLocations))}}
	if c.leaf.MaxDefinitionLevel > 0 {
		m.Encoding = append(m.Encoding, format.RLE)
	}
	if last.indexed {
		m.Encoding = append(m.Encoding, format.RLEDictionary)
		m.EncodingStats = append(m.EncodingStats, format.PageEncodingStats{PageType: format.DictionaryPage, Encoding: format.Plain, Count: 1})
	}
}

// extremes are the bounds of the pages' bounds, as a footer has them.
func (c *chunk) extremes() (low, high []byte) {
	var all []byte
	for _, p := range c.pages {
		if p.unbounded {
			return nil, nil
		}
		all = append(all, p.extremes...)
	}
	if len(all) == 0 {
		return nil, nil
	}
	if low, high = c.bounds(all); c.kind == parquet.ByteArray {
		low, high = low[4:], high[4:]
	}
	return bytes.Clone(low), bytes.Clone(high)
}
