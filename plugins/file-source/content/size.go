package content

import (
	"encoding/binary"
	"math"
)

// Size is what a compressed file says about the length of its content, if anything.
type Size struct {
	n    uint64
	mask uint64 // the bits that are stated
}

// Is reports whether the content is said to have n bytes.
func (s Size) Is(n int64) bool { return s.mask != 0 && n > 0 && s.n == uint64(n)&s.mask }

// StatedSize expands nothing. zstd, bzip2 and lz4 state none.
func (r *Reader) StatedSize() Size {
	switch z := r.expand.(type) {
	case *gzipExpander:
		return r.gzipSize()
	case *xzExpander:
		return r.xzSize()
	case *zipExpander:
		if z.entry != nil {
			return Size{z.entry.UncompressedSize64, math.MaxUint64}
		}
	}
	return Size{}
}

// gzipSize is that of the last member, modulo 2^32 (RFC 1952).
func (r *Reader) gzipSize() Size {
	b, _ := r.readAt(r.end.End-4, 4)
	if len(b) < 4 || suffixOf("", r.begin) != ".gz" {
		return Size{}
	}
	return Size{uint64(binary.LittleEndian.Uint32(b)), math.MaxUint32}
}

const (
	xzEdge     = 12 // the length of a stream's header, and of its footer
	maxXZIndex = 1 << 20
)

// xzSize is that of a file with one stream, whose index lists the sizes of its blocks.
func (r *Reader) xzSize() Size {
	index := r.xzIndex()
	if len(index) == 0 || index[0] != 0 {
		return Size{}
	}
	packed, expanded := sumOfBlocks(index[1:])
	if packed+uint64(len(index))+2*xzEdge != uint64(r.end.End) {
		return Size{}
	}
	return Size{expanded, math.MaxUint64}
}

func (r *Reader) xzIndex() []byte {
	footer, _ := r.readAt(r.end.End-xzEdge, xzEdge)
	if len(footer) < xzEdge || string(footer[10:]) != "YZ" {
		return nil
	}
	size := min(4*(int64(binary.LittleEndian.Uint32(footer[4:]))+1), maxXZIndex)
	index, _ := r.readAt(r.end.End-xzEdge-size, size)
	return index
}

// sumOfBlocks takes a count and as many pairs of sizes. In the file, a block is padded to four bytes.
func sumOfBlocks(records []byte) (packed, expanded uint64) {
	next := func() uint64 {
		n, width := binary.Uvarint(records)
		records = records[max(width, 0):]
		return n
	}
	for range min(next(), maxXZIndex) {
		packed += (next() + 3) &^ 3
		expanded += next()
	}
	return packed, expanded
}
