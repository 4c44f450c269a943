package content

import "encoding/binary"

// Size is what a compressed file says about the length of its content, if anything.
type Size struct {
	low    uint32
	stated bool
}

// Is reports whether the content is said to have n bytes.
func (s Size) Is(n int64) bool { return s.stated && n > 0 && s.low == uint32(n) }

// StatedSize expands nothing. Only gzip states a size: that of its last member, modulo 2^32 (RFC 1952).
func (r *Reader) StatedSize() Size {
	b, _ := r.readAt(r.end.End-4, 4)
	if len(b) < 4 || suffixOf("", r.begin) != ".gz" {
		return Size{}
	}
	return Size{low: binary.LittleEndian.Uint32(b), stated: true}
}
