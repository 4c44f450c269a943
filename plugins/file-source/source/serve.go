package source

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"syscall"

	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
)

var (
	// errRunOver: the host has dropped the run; what was read of it is nobody's.
	errRunOver = errors.New("the run is over")
	// errReplaced: another file lies there now.
	errReplaced = errors.New("the file was replaced, or cut and begun anew")
)

// serve reads one file after the other until ctx ends.
func (r *reader) serve(ctx context.Context) {
	p := newPass(r)
	for {
		tn, turnCtx, err := r.table.take(ctx, r.mostHeld)
		if err != nil {
			return
		}
		more, err := p.turn(turnCtx, tn)
		failed := err != nil && turnCtx.Err() == nil && !errors.Is(err, errRunOver)
		r.table.endTurn(tn, more && err == nil, failed)
		if failed {
			r.settle(ctx, tn, err)
			r.fail(ctx, err)
			return
		}
	}
}

// pass is a reader's hands: its memory outlives turns.
type pass struct {
	*reader
	out    frames
	layout *layout
	window
}

func newPass(r *reader) *pass {
	return &pass{reader: r, out: frames{r: r, buffers: &r.buffers}, layout: newLayout(r.set)}
}

// turn takes one turn, with all that can be wrong with a file. more: it is
// known to hold more.
func (p *pass) turn(ctx context.Context, tn *turn) (more bool, err error) {
	p.out.begin(tn)
	defer p.out.close()
	over, err := p.table.passesOver(ctx, tn)
	if err != nil {
		return false, err
	}
	// twg skip asks for one file, so nothing is known of the older ones.
	if tn.gone || over && p.limits.OnlyIncarnation == "" {
		p.troubles.over(tn.file)
		return false, p.end(ctx, tn)
	}
	p.warnBefore(tn)
	more, err = p.read(ctx, tn)
	if tn.pin != nil && errors.Is(err, syscall.ESTALE) {
		err = fs.ErrNotExist // a file server does not keep what others have deleted
	}
	if err = p.bear(tn.file, err); errors.Is(err, errLater) {
		p.table.offerLater(tn)
		return false, nil
	}
	if bad, ok := errors.AsType[*damage](err); ok {
		err = p.damaged(ctx, tn, bad)
	} else if errors.Is(err, errTooLong) {
		err = cmp.Or(p.out.flush(ctx), err)
	}
	switch cut := errors.Is(err, errCut) || errors.Is(err, content.ErrShort); {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, errReplaced):
		return false, p.afterCopy(ctx, tn, p.stray)
	case cut && tn.copy != "":
		return false, p.passCopy(ctx, tn, errors.Is(err, content.ErrShort))
	case cut:
		return false, p.afterCopy(ctx, tn, p.beginAnew)
	}
	return more, err
}

// warnBefore says what has gone wrong while a file waited for its turn.
func (p *pass) warnBefore(tn *turn) {
	if tn.overtakes {
		p.log.Warn("a log cannot wait for its rotations; its lines go ahead of theirs", "file", tn.path)
	}
	p.warnOfCopies(tn, tn.trail)
}

// read sends what the file holds from the turn's position on.
func (p *pass) read(ctx context.Context, tn *turn) (more bool, err error) {
	in, err := p.content(tn)
	if errors.Is(err, content.ErrForeign) {
		return false, errReplaced // it was text when it was found
	} else if err != nil {
		return false, notReadable(tn.path, tn.from, err)
	}
	p.out.in, tn.plain = in, !in.Compressed()
	more, err = p.recordsOf(ctx, in, tn)
	if errors.Is(err, errHole) {
		err = p.pauseAtHole(ctx, tn)
	}
	if err != nil && ctx.Err() == nil && in.Rewritten() {
		return false, errReplaced
	}
	return more, err
}

func (p *pass) recordsOf(ctx context.Context, in *content.Reader, tn *turn) (more bool, err error) {
	size, err := p.recognize(ctx, in, tn)
	if errors.Is(err, errDelivered) {
		return false, p.finishDelivered(ctx, in, tn)
	} else if err != nil {
		return false, err
	}
	if err := p.begin(ctx, in, tn, size); err != nil {
		return false, err
	}
	if more, err = p.records(ctx); err != nil {
		return false, err
	}
	if more {
		return true, p.out.flush(ctx)
	}
	if in.Stray() {
		p.log.Warn("stray bytes follow the compressed content of a file; they are ignored", "file", tn.path, "position", p.out.next())
	}
	return false, p.finish(ctx, tn)
}

// content opens the turn's file. One that is in its place is opened by name each
// time: network file systems show what is new only then.
func (p *pass) content(tn *turn) (*content.Reader, error) {
	if tn.pin != nil {
		return content.Borrow(tn.pin, tn.file.as)
	}
	f, err := p.openFile(tn.path)
	if err != nil {
		return nil, err
	}
	return content.Own(f, tn.file.as)
}

// recognize makes sure that it is the turn's file, and returns its size.
func (p *pass) recognize(ctx context.Context, in *content.Reader, tn *turn) (int64, error) {
	info, err := in.File().Stat()
	if err != nil {
		return 0, notReadable(tn.path, tn.from, err)
	}
	incarnation, err := p.layout.incarnationOf(in, tn.file.as, true)
	switch {
	case errors.Is(err, content.ErrCorrupt), errors.Is(err, content.ErrCut):
		// Its first lines could be read before. The inode of a file that was removed
		// may be that of a new one, which is compressed with something else, or not.
		return 0, errReplaced
	case err != nil:
		return 0, notReadable(tn.path, tn.from, err)
	case incarnation != cmp.Or(tn.copy, tn.file.stream.Incarnation):
		return 0, errReplaced
	case tn.archived:
		return sdk.MaxPosition, continues(ctx, in, tn)
	case in.Unlisted(): // it may yet get more files, and be refused
		return 0, notReadable(tn.path, tn.from, content.ErrCut)
	}
	if err := uncut(in, tn); err != nil {
		return 0, err
	}
	if err := p.unedited(ctx, in, tn, seenAs(info)); err != nil {
		return 0, err
	}
	p.table.recognized(tn.file, seenAs(info))
	p.warnOfHiddenCuts(tn)
	if in.Compressed() {
		return sdk.MaxPosition, nil
	}
	return info.Size(), nil
}

// finish sends what is left and says that the host has everything.
func (p *pass) finish(ctx context.Context, tn *turn) error {
	if tn.last {
		return p.end(ctx, tn)
	}
	if err := p.table.finish(ctx, tn); err != nil {
		return err
	}
	if err := p.out.flush(ctx); err != nil {
		return err
	}
	if err := p.out.vouch(ctx); err != nil {
		return err
	}
	p.lagInPlace(tn, p.out.next())
	if !p.set.Follow {
		p.events.Ended([]uint64{tn.run})
	}
	return nil
}
