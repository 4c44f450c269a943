package content

import (
	"context"
	"hash/crc32"
	"io"
	"time"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Sum is a checksum of a plain file's first bytes, which can be continued after a restart.
// The zero Sum is that of no bytes.
type Sum struct {
	Len int64
	// Checked is the file's modification time, in Unix nanoseconds, when it was last
	// known to have those bytes.
	Checked int64
	crc     uint32
}

// Add continues s with the file's next bytes.
func (s *Sum) Add(b []byte) {
	s.Len, s.crc = s.Len+int64(len(b)), crc32.Update(s.crc, castagnoli, b)
}

// Same reports whether both are of the same bytes.
func (s *Sum) Same(o Sum) bool { return s.Len == o.Len && s.crc == o.crc }

// Extend continues s up to an offset, or to the file's end if that comes first.
func (r *Reader) Extend(ctx context.Context, s *Sum, to int64) error {
	buf := make([]byte, min(max(to-s.Len, 0), 64<<10))
	for s.Len < to && ctx.Err() == nil {
		n, err := r.file.ReadAt(buf[:min(to-s.Len, int64(len(buf)))], s.Len)
		if s.Add(buf[:n]); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
	return context.Cause(ctx)
}

// Age is how long after the last check a file was modified.
func (s *Sum) Age(modified time.Time) time.Duration { return modified.Sub(time.Unix(0, s.Checked)) }
