package pages

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"math/bits"
	"unsafe"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/encoding/rle"
	"github.com/parquet-go/parquet-go/encoding/thrift"
	"github.com/parquet-go/parquet-go/format"
)

// maxBodyBytes fits a page header's int32, even if compression adds to it.
const maxBodyBytes = 3 << 29

// page is whole rows of a column, or its dictionary. From start until done is closed
// it belongs to whoever encodes it.
type page struct {
	// values are PLAIN, except that a boolean takes a byte. If indexed, they are int32s.
	values, reps, defs    []byte
	count, nulls          int
	firstRow              int64
	indexed, isDictionary bool

	done      chan struct{}
	stored    []byte // header and body, as in the file
	plainSize int    // of the same before compression
	extremes  []byte // see boundsFunc
	unbounded bool
	err       error
}

// extend returns the place for size more bytes of values.
func (p *page) extend(size int) []byte {
	at := len(p.values)
	if at+size > cap(p.values) {
		p.values = grow(p.values, size)
	}
	p.values = p.values[:at+size]
	return p.values[at:]
}

// start has the page encoded. It waits while the codec has no room.
func (p *page) start(l *layout) *page {
	p.done = make(chan struct{})
	l.codec.run(cap(p.values)+cap(p.reps)+cap(p.defs), func(compress compressor) {
		defer close(p.done)
		if err := p.encode(l, compress); err != nil {
			p.err = fmt.Errorf("encode a page of column %q: %w", l.leaf.Path, err)
		}
	})
	return p
}

func (p *page) encode(l *layout, compress compressor) error {
	if !p.indexed && len(p.values) > 0 {
		low, high := l.bounds(p.values)
		p.extremes, p.unbounded = bytes.Join([][]byte{low, high}, nil), low == nil
	}
	body, err := p.takeBody(l)
	if err != nil {
		return err
	}
	defer recycle(body)
	if len(body) > maxBodyBytes {
		return fmt.Errorf("a row of %d bytes is too large for Parquet", len(body))
	}
	if compress == nil {
		return p.store(body, len(body))
	}
	packed := compress(body)
	defer recycle(packed)
	return p.store(packed, len(body))
}

// takeBody returns the levels followed by the values, and gives up their buffers.
func (p *page) takeBody(l *layout) (body []byte, err error) {
	values, reps, defs := p.values, p.reps, p.defs
	p.values, p.reps, p.defs = nil, nil, nil
	if p.indexed {
		values, err = packIndexes(values)
	} else if l.kind == parquet.Boolean {
		values = packBooleans(values)
	}
	if err != nil || len(defs) == 0 {
		return values, err
	}
	defer recycle(values)
	if body, err = appendLevels(nil, reps, l.leaf.MaxRepetitionLevel); err != nil {
		return nil, err
	}
	body, err = appendLevels(body, defs, l.leaf.MaxDefinitionLevel)
	return append(grow(body, len(values)), values...), err
}

func appendLevels(to, levels []byte, highest int) ([]byte, error) {
	if highest == 0 {
		return to, nil
	}
	defer recycle(levels)
	runs, err := (&rle.Encoding{BitWidth: bits.Len(uint(highest))}).EncodeLevels(nil, levels)
	return append(le.AppendUint32(to, uint32(len(runs))), runs...), err
}

func packIndexes(values []byte) ([]byte, error) {
	defer recycle(values)
	return parquet.RLEDictionary.EncodeInt32(nil, unsafe.Slice((*int32)(unsafe.Pointer(unsafe.SliceData(values))), len(values)/4))
}

func packBooleans(values []byte) []byte {
	defer recycle(values)
	packed := make([]byte, (len(values)+7)/8)
	for i, v := range values {
		packed[i/8] |= v << (i % 8)
	}
	return packed
}

func (p *page) store(body []byte, plainSize int) error {
	h := format.PageHeader{Type: p.pageType(), UncompressedPageSize: int32(plainSize),
		CompressedPageSize: int32(len(body)), CRC: int32(crc32.ChecksumIEEE(body))}
	if p.isDictionary {
		h.DictionaryPageHeader.Set(format.DictionaryPageHeader{NumValues: int32(p.count), Encoding: p.encoding()})
	} else {
		h.DataPageHeader.Set(format.DataPageHeader{NumValues: int32(p.count), Encoding: p.encoding(),
			DefinitionLevelEncoding: format.RLE, RepetitionLevelEncoding: format.RLE, Statistics: format.Statistics{NullCount: int64(p.nulls)}})
	}
	header, err := thrift.Marshal(new(thrift.CompactProtocol), &h)
	p.stored, p.plainSize = bytes.Join([][]byte{header, body}, nil), len(header)+plainSize
	return err
}

func (p *page) pageType() format.PageType {
	if p.isDictionary {
		return format.DictionaryPage
	}
	return format.DataPage
}

func (p *page) encoding() format.Encoding {
	if p.indexed {
		return format.RLEDictionary
	}
	return format.Plain
}
