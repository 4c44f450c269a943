package source

import "hash/crc32"

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// received are the checksums of a run's newest records, those that may not be
// durable yet. They tell a peer that repeats itself from one that has lost its
// count and sends new records under old numbers.
type received []uint32

// add notes records, and keeps the newest keep of all.
func (r *received) add(records [][]byte, keep int64) {
	for _, record := range records {
		*r = append(*r, crc32.Checksum(record, castagnoli))
	}
	*r = (*r)[max(0, int64(len(*r))-max(0, keep)):]
}

// match reports whether records are those that were received, the first of them
// back records before the end.
func (r received) match(records [][]byte, back int64) bool {
	for i, record := range records {
		if at := int64(len(r)+i) - back; at >= 0 && r[at] != crc32.Checksum(record, castagnoli) {
			return false
		}
	}
	return true
}
