package content

import (
	"bytes"
	"compress/bzip2"
	"errors"
	"io"
)

type bzip2Expander struct{ bz io.Reader }

func (z *bzip2Expander) reset(in *io.SectionReader) error {
	z.bz = bzip2.NewReader(in)
	return nil
}

func (z *bzip2Expander) Read(b []byte) (int, error) {
	n, err := z.bz.Read(b)
	if errors.Is(err, bzip2.StructuralError("bad magic value in continuation file")) {
		err = errStray
	}
	return n, err
}

func (z *bzip2Expander) close() {}

// A bzip2 file states no size, but its last block can be expanded alone. Blocks, and the
// trailer behind them, begin at any bit, with a mark and a checksum.
const (
	blockMark, trailerMark = 0x314159265359, 0x177245385090
	markBits, trailerBits  = 48, 80
	// A block holds 900 kB, besides runs of one byte. These bound it in the file, and expanded.
	maxPackedBlock, maxBlock = 1 << 20, 4 << 20
)

// lastBlock is how a bzip2 file's content ends; nil if that cannot be told without expanding it all.
func (r *Reader) lastBlock() []byte {
	if r.suffix != ".bz2" {
		return nil
	}
	end, _ := r.readAt(max(r.end.End-maxPackedBlock, 0), min(r.end.End, maxPackedBlock))
	block, trailer := lastMark(end, blockMark), lastMark(end, trailerMark)
	if padding := 8*len(end) - trailer - trailerBits; block < 0 || trailer < block || padding < 0 || padding > 7 {
		return nil
	}
	return expandBlock(bitsOf(end, block, trailer+trailerBits))
}

// lastMark is the bit at which a mark last begins, or -1.
func lastMark(b []byte, mark uint64) int {
	var window uint64
	for i := len(b) - 1; i >= 0; i-- {
		window = window>>8 | uint64(b[i])<<56
		for shift := 7; shift >= 0; shift-- {
			if window<<shift>>(64-markBits) == mark {
				return 8*i + shift
			}
		}
	}
	return -1
}

// bitsOf moves the bits between two offsets to the beginning of a byte.
func bitsOf(b []byte, from, to int) []byte {
	b = append(b, 0)[from/8:]
	moved := make([]byte, (to-from+7)/8)
	for i := range moved {
		moved[i] = b[i]<<(from%8) | b[i+1]>>(8-from%8)
	}
	return moved
}

// expandBlock takes a block and the trailer, whose checksum is that of all blocks. The block's own is checked before it.
func expandBlock(packed []byte) []byte {
	in := bzip2.NewReader(bytes.NewReader(append([]byte("BZh9"), packed...)))
	block, err := io.ReadAll(io.LimitReader(in, maxBlock))
	if len(block) == maxBlock || err != nil && !errors.Is(err, bzip2.StructuralError("file checksum mismatch")) {
		return nil
	}
	return block
}
