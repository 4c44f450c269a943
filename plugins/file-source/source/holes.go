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
	// vast: one was longer than any record, so none is read to its end again.
	vast bool
}

// awaitsFilling reports whether the next record, or what was read of it, has a hole that may be filled yet.
func (p *pass) awaitsFilling(record []byte) bool {
	tn, i := p.out.tn, bytes.Index(record, shortestHole[:])
	if i < 0 || p.in.Compressed() || tn.hasLeft() || tn.inCopy || p.limits.OnlyTopic != "" { // twg skip, or a sample
		return false
	}
	f := p.table.snapshot(tn.file)
	if f.hole.lasting || f.hole.since.IsZero() && time.Since(f.known.mtime) >= p.set.QuietAfter {
		return false
	}
	h := p.age(f.hole, p.in.Position()-int64(len(p.bytes())-i))
	h.vast = f.hole.vast || len(record) > p.limits.MaxRecordBytes
	p.table.locked(func() { tn.file.hole = h })
	return !h.lasting
}

// isInVastHole is for a record whose end was not read yet. Less reserved space is
// only an unfinished last line, which no run waits for.
func (p *pass) isInVastHole() bool {
	vast := len(p.bytes()) > p.limits.MaxRecordBytes || p.table.snapshot(p.out.tn.file).hole.vast
	return vast && p.awaitsFilling(p.bytes())
}

// age goes by how long a hole has begun at one position, since a log is never quiet.
func (p *pass) age(h hole, at int64) hole {
	log := p.log.With("file", p.out.tn.path, "position", at)
	if h.since.IsZero() {
		log.Info("a file has NULs where an upload may not have arrived yet; they are waited for until quiet_after")
	}
	if h.since.IsZero() || h.at != at {
		return hole{at: at, since: time.Now()}
	}
	if h.lasting = time.Since(h.since) >= p.set.QuietAfter; h.lasting {
		log.Warn("NULs in a file were not overwritten within quiet_after, and count as content; if an upload has stalled, copy the finished file to a new name")
	}
	return h
}

// unreadNULs gives back the few NULs with which a read of added bytes ends. A hole may
// begin with them, and be filled before the next read.
func (w *window) unreadNULs(ctx context.Context, added int) error {
	n := len(w.bytes()) - len(bytes.TrimRight(w.bytes(), "\x00"))
	if n == 0 || n >= min(added, len(shortestHole)) || w.in.Compressed() {
		return nil
	}
	w.hi -= n
	return w.in.SeekTo(ctx, w.in.Position()-int64(n))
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
