package source

import (
	"bytes"
	"context"
	"errors"
	"time"
)

// An upload in several parts, or into reserved space, reads as NULs where it has not
// arrived. Passing them would lose the lines that are yet to be written there.

// errHole: the turn ends before such NULs.
var errHole = errors.New("a part of the file is not written yet")

var shortestHole [512]byte

// hole is where the reading of a file has stopped at NULs.
type hole struct {
	at    int64
	since time.Time
	// lasting: nobody has filled it, as after a crash. The file's NULs are content.
	lasting bool
}

// endAtHole shortens the window, which has just grown by added bytes.
func (p *pass) endAtHole(ctx context.Context, added int) error {
	if tn := p.out.tn; p.in.Compressed() || tn.hasLeft() || tn.final {
		return nil
	}
	text := p.bytes()
	if i := bytes.Index(text, shortestHole[:]); i >= 0 {
		if p.atHole = p.awaitsFilling(p.in.Position() - int64(len(text)-i)); p.atHole {
			p.hi = p.lo + i
		}
	} else if n := len(text) - len(bytes.TrimRight(text, "\x00")); 0 < n && n < added {
		p.hi -= n // one may begin here, and be filled before the next read
		return p.in.SeekTo(ctx, p.in.Position()-int64(n))
	}
	return nil
}

// awaitsFilling goes by the hole's age as well as the file's, since a log is never quiet.
func (p *pass) awaitsFilling(at int64) bool {
	tn := p.out.tn
	f := p.table.snapshot(tn.file)
	h := f.hole
	if h.lasting || at < tn.from || time.Since(f.known.mtime) >= p.set.QuietAfter {
		return false
	}
	if h.since.IsZero() {
		p.log.Info("a file has NULs where an upload may not have arrived yet; they are waited for until quiet_after", "file", tn.path, "position", at)
	}
	if h.since.IsZero() || h.at != at {
		h = hole{at: at, since: time.Now()}
	}
	if h.lasting = time.Since(h.since) >= p.set.QuietAfter; h.lasting {
		p.log.Warn("NULs in a file were not overwritten within quiet_after, and count as content; if an upload has stalled, copy the finished file to a new name", "file", tn.path, "position", at)
	}
	p.table.locked(func() { tn.file.hole = h })
	return !h.lasting
}

// pauseAtHole sends the lines before a hole, which may be all that the host was told of.
func (p *pass) pauseAtHole(ctx context.Context, tn *turn) error {
	defer p.table.offerLater(tn)
	if p.set.Follow {
		if err := p.table.finish(ctx, tn); err != nil {
			return err
		}
	}
	return p.out.flush(ctx)
}
