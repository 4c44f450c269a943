package content

import (
	"encoding/binary"

	"github.com/zeebo/xxh3"
)

// Seal records how long a compressed file's content was found to be, which bzip2, lz4 and zstd do not state.
// It goes by the file's own size and last bytes: those of the content can recur, as a stack trace does.
type Seal uint64

// Seal is zero unless the content was found whole, and to end at position.
func (r *Reader) Seal(position int64) Seal {
	if !r.Ended() || r.Stray() || r.at != position {
		return 0
	}
	return r.sealAt(position)
}

// EndsAt reports whether s says that this file's content ends at position. It expands nothing.
func (r *Reader) EndsAt(position int64, s Seal) bool { return s == r.sealAt(position) }

// sealAt is part of what sinks store.
func (r *Reader) sealAt(position int64) Seal {
	be := binary.BigEndian
	return Seal(xxh3.Hash(be.AppendUint64(be.AppendUint64(be.AppendUint64(nil, uint64(r.end.End)), r.end.sum), uint64(position))))
}
