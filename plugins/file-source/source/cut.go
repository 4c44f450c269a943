package source

import (
	"context"
	"errors"
	"os"
	"slices"
	"time"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

// errCut: the file has the identity that it had, but not the content.
var errCut = errors.New("the file was cut and begins as before")

// uncut makes sure that a file still holds what was delivered of it.
func uncut(in *content.Reader, tn *turn) error {
	switch fits, err := in.Fits(tn.witness); {
	case err != nil:
		return notReadable(tn.path, tn.from, err)
	case !fits || tn.cut:
		return errCut
	}
	return nil
}

// shrunk notes that a file has become shorter. Losing only what was not delivered
// yet, such as half a line, is no cut, or a hidden one.
func (t *table) shrunk(f *file, size int64, identified time.Time) {
	t.locked(func() {
		delivered := f.witness.End
		if delivered == 0 && !content.Compressed(f.as) { // the sink has no cursor yet
			delivered = f.next
		}
		f.cut, f.sighted = f.cut || size < delivered, sighting{}
		if f.shrankAfter.IsZero() && f.trail == nil {
			f.shrankAfter = later(f.known.mtime, identified)
		}
		t.stopWaiting(f.as)
	})
}

// beginAnew asks the host for a new stream. It is the host that names it, because
// only the sink remembers how often a file was cut.
func (p *pass) beginAnew(_ context.Context, tn *turn, copies *trail) error {
	p.warnOfCopies(tn, copies)
	p.table.locked(func() {
		f := tn.file
		f.gapped, f.trail, f.shrankAfter, f.hole = f.run == tn.run, copies, time.Time{}, hole{}
	})
	p.events.Gap(sdk.Gap{Stream: tn.name, Run: tn.run, Wanted: p.out.next(), Cause: sdk.GapBegunAnew, Reason: "file " + tn.path + " was cut and written again"})
	return nil
}

// afterCopy calls leave once the copy is read. A turn that is interrupted must not leave
// the stream: its next run has yet to read the rest.
func (p *pass) afterCopy(ctx context.Context, tn *turn, leave func(context.Context, *turn, *trail) error) error {
	copies := p.readCopy(ctx, tn)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return leave(ctx, tn, copies)
}

// readCopy delivers the rest of a file that was cut from the copy that rotation
// made before, if there is one. The trail leads on from that; nil: the file has left its name.
func (p *pass) readCopy(ctx context.Context, tn *turn) *trail {
	p.discard(tn)
	defer p.discard(tn)
	if !p.isInPlace(tn) {
		return nil
	}
	copies := &trail{from: tn.modified}
	if p.out.in, copies.last = p.findCopy(ctx, tn); p.out.in != nil {
		p.readRest(ctx, tn)
	}
	return copies
}

func (p *pass) readRest(ctx context.Context, tn *turn) {
	tn.first, tn.inCopy = false, true
	tn.final = !p.set.byName() || p.out.in.Compressed() // else it may be the log itself, renamed
	err := p.begin(ctx, p.out.in, tn, sdk.MaxPosition)
	for more := true; more && err == nil; tn.from = p.out.next() {
		more, err = p.records(ctx)
	}
	if err = errors.Join(err, p.out.flush(ctx)); err != nil && ctx.Err() == nil {
		p.log.Warn("a file was cut, and its copy cannot be read to the end", "copy", p.out.in.File().Name(), "error", err)
	}
}

// discard forgets what was taken and not sent.
func (p *pass) discard(tn *turn) {
	tn.from = p.out.span.From
	p.out.close()
	p.out.begin(tn)
}

// isInPlace is false for a file that was renamed or deleted, not cut.
func (p *pass) isInPlace(tn *turn) bool {
	info, err := os.Stat(tn.path)
	return err == nil && p.set.sameFile(seenAs(info), p.table.snapshot(tn.file).known)
}

// copiesSince are the rotations that cuts may have left since a file was last itself.
func copiesSince(modified time.Time, rotations []rotation) []rotation {
	return withoutArchives(slices.DeleteFunc(rotations, func(c rotation) bool { return c.size == 0 || c.mtime.Before(modified) }))
}

// warnOfCopies names what further cuts have left, where the scanner does not take it up.
func (p *pass) warnOfCopies(tn *turn, copies *trail) {
	if copies != nil && p.isInPlace(tn) {
		p.warnOfUnread(tn.file.as, pathsOf(copies.advance(p.rotationsNow(tn))))
	}
}

// findCopy believes only a fresh listing that there is none.
func (p *pass) findCopy(ctx context.Context, tn *turn) (*content.Reader, rotation) {
	if in, chosen := p.copyAmong(ctx, tn, p.rotationsAtCut(tn)); in != nil {
		return in, chosen
	}
	return p.copyAmong(ctx, tn, p.rotationsOf(tn.path, p.dirs))
}

// copyAmong opens the newest rotation that continues what was delivered, if any does.
// It chooses one without opening it if there is nothing more in it.
func (p *pass) copyAmong(ctx context.Context, tn *turn, rotations []rotation) (in *content.Reader, chosen rotation) {
	var alike []rotation
	found := copiesSince(tn.modified, rotations)
	for _, c := range found[:min(len(found), recentRotations)] {
		if other := p.openCopy(ctx, tn, c); in == nil && other != nil {
			in, chosen = other, c
		} else if other != nil { // both begin with all that was delivered
			other.Close()
			alike = append(alike, c)
		}
	}
	if in == nil && len(found) > 0 && p.wasReadBeyond(tn, found[len(found)-1]) {
		return nil, found[len(found)-1]
	}
	p.warnOfUnread(tn.file.as, pathsOf(alike))
	return in, chosen
}

// sameMoment covers a tick of the file system's clock.
const sameMoment = 50 * time.Millisecond

// wasReadBeyond reports whether c is the log's copy and lacks only lines that were written
// while it was made. One made later may be of a further cut, if the log has a banner.
func (p *pass) wasReadBeyond(tn *turn, c rotation) bool {
	short := !content.Compressed(c.path) && c.size < tn.from
	return short && c.mtime.Sub(tn.modified) < sameMoment && p.layout.beginsAs(c.path, tn.file.stream)
}

// withoutArchives leaves out app.log.1.gz beside app.log.1: it may not be complete yet.
func withoutArchives(all []rotation) []rotation {
	plain := map[string]bool{}
	for _, c := range all {
		plain[c.label] = plain[c.label] || !content.Compressed(c.path)
	}
	return slices.DeleteFunc(all, func(c rotation) bool { return content.Compressed(c.path) && plain[c.label] })
}

// openCopy returns nil unless c holds what was delivered of the turn's file.
func (p *pass) openCopy(ctx context.Context, tn *turn, c rotation) *content.Reader {
	in, err := content.Open(c.path, c.path)
	if err != nil {
		return nil
	}
	head, _, _ := readHead(in, p.layout.headLines()) // a damaged one has another hash
	if hashOf(head) == headOf(tn.file.stream) && in.IsCopy(ctx, tn.witness) {
		return in
	}
	in.Close()
	return nil
}
