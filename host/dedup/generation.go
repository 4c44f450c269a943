package dedup

import "encoding/binary"

// entry takes 34 bytes, without padding.
type entry struct {
	digest Digest
	id     [16]byte
	time   [3]uint16
}

func (e *entry) at() int64 { return int64(e.time[0])<<32 | int64(e.time[1])<<16 | int64(e.time[2]) }

// generation is a hash table of fixed size; a Go map would exceed EntryBytes.
type generation struct {
	entries []entry  // oldest first
	slots   []uint32 // an index into entries plus 1; a quarter stay free
}

func newGeneration(n int) generation {
	return generation{make([]entry, 0, n), make([]uint32, n+n/3+1)}
}

// slot is the one that holds d, or the free one where it belongs.
func (g *generation) slot(d Digest) *uint32 {
	n := uint64(len(g.slots))
	for i := binary.LittleEndian.Uint64(d[:]) % n; ; i = (i + 1) % n {
		if s := &g.slots[i]; *s == 0 || g.entries[*s-1].digest == d {
			return s
		}
	}
}

func (g *generation) find(d Digest) *entry {
	if s := *g.slot(d); s != 0 {
		return &g.entries[s-1]
	}
	return nil
}

func (g *generation) add(x Sighting) {
	g.entries = append(g.entries, entry{x.Digest, x.ID, [3]uint16{uint16(x.At >> 32), uint16(x.At >> 16), uint16(x.At)}})
	*g.slot(x.Digest) = uint32(len(g.entries))
}

func (g *generation) full() bool { return len(g.entries) == cap(g.entries) }

func (g *generation) reset() {
	g.entries = g.entries[:0]
	clear(g.slots)
}
