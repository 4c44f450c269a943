package dirlog

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// sideDir is the directory in a raw one that readers pass over.
const sideDir = "_twg"

// Folder is the files of a raw directory.
func (l *Log) Folder() parts.Folder { return l.files.Folder }

// Pieces returns what of each window is held in files, ascending, and makes it
// durable. What is held without a file that is there (somebody removed it) is
// left out.
func (l *Log) Pieces(ctx context.Context, ws []sdk.Window) ([][]parts.Piece, error) {
	out := make([][]parts.Piece, len(ws))
	lacking, err := l.locate(ctx, l.findFiles, out, ws)
	if lacking != nil { // a file may have come back, or a prune in between
		lacking, err = l.locate(ctx, l.listFiles, out, ws)
	}
	if lacking != nil {
		slog.Warn("rows cannot be replayed until their files are restored", "dir", l.Path(), "stream", lacking.Stream.String(), "missing_or_pruned", l.files.Gaps())
	}
	return out, linklog.OpError("look for files in "+l.Path(), err)
}

// locate fills in each window's pieces, and returns a window that lacks some, if any does.
func (l *Log) locate(ctx context.Context, find func(context.Context) error, out [][]parts.Piece, ws []sdk.Window) (lacking *sdk.Window, err error) {
	err = l.log.Current(ctx, func() error {
		if err := find(ctx); err != nil {
			return err
		}
		for i, w := range ws {
			var whole bool
			if out[i], whole = l.piecesOf(w.Stream, coverage.Interval{From: w.From, Next: w.Next}); !whole {
				lacking = &w
			}
		}
		return nil
	})
	return lacking, err
}

// piecesOf also reports whether files were found for all that is held. The log is locked.
func (l *Log) piecesOf(s sdk.Stream, within coverage.Interval) (_ []parts.Piece, whole bool) {
	held := l.st.peek(s).Set.HeldWithin(within)
	pieces, lacked := l.files.Within(s, held...), int64(0)
	for _, i := range held {
		lacked += i.Next - i.From
	}
	for _, p := range pieces {
		lacked -= p.Next - p.From
	}
	return pieces, lacked == 0
}

// findFiles lists the directory only after a checkpoint, with which every merge and
// prune begins. The log is locked.
func (l *Log) findFiles(ctx context.Context) error {
	if l.listedAt != l.log.Checkpoint() {
		return l.listFiles(ctx)
	}
	return l.advise(l.files.Extend(ctx, l.log.Next()-1))
}

func (l *Log) listFiles(ctx context.Context) error {
	err := l.files.Reload(ctx, l.log.Next()-1)
	if err == nil {
		l.listedAt = l.log.Checkpoint()
	}
	return l.advise(err)
}

// File opens a file of Pieces. After parts.ErrGone, ask for the pieces again.
func (l *Log) File(p parts.Part) (disk.Reader, error) {
	file, err := l.files.Open(p)
	return file, linklog.OpError("open commit in "+l.Path(), l.advise(err))
}

// Damaged says which file an error of its content is about, and what can be
// done about it.
func (l *Log) Damaged(p parts.Part, err error) error { return l.advise(l.Folder().Damaged(p, err)) }

// advise lets the log say what to do about a damaged commit, which it may still need.
func (l *Log) advise(err error) error {
	if d, ok := errors.AsType[*parts.DamagedError](err); ok && !d.Part.Merged {
		return l.log.Damaged(d.Part.Last, d.Err)
	}
	return err
}

// TryLock takes the turn of a merge or prune in a raw directory.
func (l *Log) TryLock() (io.Closer, error) {
	dir, err := l.dir.Sub(sideDir)
	if err != nil {
		return nil, err
	}
	defer dir.Close()
	return parts.TryLock(dir)
}

// removeBelow removes the files of all commits below n.
func (l *Log) removeBelow(ctx context.Context, n uint64) error {
	merged := slices.DeleteFunc(l.files.Parts(), func(p parts.Part) bool { return !p.Merged || p.Last >= n })
	if len(merged) > 0 {
		if err := l.Folder().Remove(merged); err != nil {
			return err
		}
	}
	return l.log.Remove(ctx, n)
}

// Pruned reports that s begins below its stream's raw floor.
func (l *Log) Pruned(s footer.Span) bool {
	l.state.RLock()
	defer l.state.RUnlock()
	return s.From < l.st.peek(s.Stream).Floor
}
