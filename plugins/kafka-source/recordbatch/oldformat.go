package recordbatch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"math"
)

// ErrOldFormat says that the bytes are an intact message of format 0 or 1.
var ErrOldFormat = errors.New("old message format")

// oldMessage reads what is not of format 2, and returns its last offset. A batch's
// checksum does not cover the format, so only the old checksum tells age from damage.
func oldMessage(in []byte) (last int64, rest []byte, err error) {
	if len(in) <= magicAt {
		return 0, nil, ErrPartial
	}
	last, end := int64(binary.BigEndian.Uint64(in)), prefixLen+int64(binary.BigEndian.Uint32(in[8:]))
	switch format := in[magicAt]; {
	case format < 2 && end > int64(len(in)):
		return 0, nil, ErrPartial
	case format < 2 && end > magicAt && last < math.MaxInt64 && crc32.ChecksumIEEE(in[magicAt:end]) == binary.BigEndian.Uint32(in[prefixLen:]):
		return last, in[end:], ErrOldFormat
	}
	return 0, nil, fmt.Errorf("read batch at offset %d: it claims message format %d", last, in[magicAt])
}

// behindOld returns the offset behind the old messages at the start of in, and at least at+1.
func behindOld(in []byte, at int64) int64 {
	for {
		last, rest, err := oldMessage(in)
		if !errors.Is(err, ErrOldFormat) {
			return at + 1
		}
		at, in = max(at, last), rest
	}
}
