package source

import (
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/plugins/file-source/split"
)

// records takes records up to the goal, or the content's end; more: it has
// stopped before, so that others have their turn.
func (p *pass) records(ctx context.Context) (more bool, err error) {
	for {
		r, ok := p.layout.split.Next(p.bytes())
		if !ok {
			if err := p.more(ctx); err == io.EOF {
				return false, p.rest(ctx)
			} else if err != nil {
				return false, err
			}
			continue
		}
		if p.givesWay() {
			return true, nil
		}
		if r.Len >= len(shortestHole) && p.awaitsFilling(p.bytes()[:r.Len]) {
			return false, errHole
		}
		if err := p.record(ctx, r); err != nil {
			return false, err
		}
	}
}

// quantum is how much of a large file is read before others have their turn.
const quantum = 8 << 20

// givesWay is false for a compressed file, which would have to be expanded again, and for
// one that is read once, unless it is pinned: it could be gone before its next turn.
func (p *pass) givesWay() bool {
	tn := p.out.tn
	return p.out.next()-tn.from >= p.quantum && p.set.Follow && (tn.pin != nil || !tn.last) && !p.in.Compressed()
}

func (p *pass) record(ctx context.Context, r split.Record) error {
	raw := p.bytes()[:r.Len]
	p.take(r.Len)
	if r.Skip {
		p.out.take(raw)
		return nil
	}
	rec, err := p.layout.record(r)
	if err != nil {
		return p.damage(err)
	}
	return p.out.add(ctx, &rec, raw)
}

func (p *pass) damage(err error) error {
	return &damage{path: p.out.tn.path, position: p.out.next(), err: err}
}

// more reads on, with credit.
func (p *pass) more(ctx context.Context) error {
	if p.isInVastHole() {
		return errHole
	}
	if _, err := p.events.WaitCredit(ctx); err != nil {
		return err
	}
	had := len(p.bytes())
	err := p.fill(p.limits.MaxRecordBytes)
	if err == nil {
		err = p.unreadNULs(ctx, len(p.bytes())-had)
	}
	switch {
	case err == nil || err == io.EOF:
		return err
	case errors.Is(err, errTooLong):
		return p.out.tooLong()
	default:
		return notReadable(p.out.tn.path, p.out.next(), err)
	}
}

// rest takes what stands behind the last line end.
func (p *pass) rest(ctx context.Context) error {
	if len(p.bytes()) == 0 || !p.restCounts() {
		return nil
	}
	if p.awaitsFilling(bytes.TrimRight(p.bytes(), "\x00")) {
		return errHole
	}
	r, ok := p.layout.split.Last(p.bytes())
	if !ok {
		return p.damage(errors.New("a quote in this record is not closed"))
	}
	return p.record(ctx, r)
}

// restCounts reports whether what stands behind the last line end is a line, and
// not the beginning of one.
func (p *pass) restCounts() bool {
	tn, waits := p.out.tn, p.waitsForEnd(p.in)
	if tn.final || !waits && p.quiet(tn.since) {
		return true
	}
	if !waits {
		p.table.suspect(tn.file)
	}
	if tn.first {
		p.heldBack(tn.path, held{bytes: int64(len(p.bytes()))})
	}
	return false
}

// waitsForEnd reports whether a last line is none before it has a newline. A
// compressed file is not added to in the middle of a line.
func (r *reader) waitsForEnd(in *content.Reader) bool {
	return r.set.Follow && r.set.LastLine == "hold" && !in.Compressed()
}

// tellEnd says how far there are whole lines, before they are read: that is
// what a host that runs until it has caught up goes by.
func (p *pass) tellEnd(in *content.Reader, tn *turn, size int64) (err error) {
	end := size
	if p.set.Follow {
		end, err = lastLineEnd(in.File(), size)
	}
	if err != nil && err != io.EOF { // it is shorter by now, or its size was a cached one
		return notReadable(tn.path, tn.from, err)
	}
	if end > tn.from {
		p.lagInPlace(tn, end)
	}
	return nil
}

// lastLineEnd is where the last complete line ends within size bytes.
func lastLineEnd(in io.ReaderAt, size int64) (int64, error) {
	buf := make([]byte, 32<<10)
	for end := size; end > 0; {
		from := max(end-int64(len(buf)), 0)
		n, err := in.ReadAt(buf[:end-from], from)
		if int64(n) < end-from {
			return 0, err
		}
		if i := bytes.LastIndexByte(buf[:n], '\n'); i >= 0 {
			return from + int64(i) + 1, nil
		}
		end = from
	}
	return 0, nil
}
