package sink

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Replay implements sdk.Replayer.
func (s *Sink) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	return s.ReplayWindows(ctx, []sdk.Window{w}, f)
}

// ReplayWindows implements sdk.BulkStore. Which file holds which positions is read,
// and durable, before the first row is; what is pruned before its turn comes is not
// reported. The spans of the batches together are those that are returned.
func (s *Sink) ReplayWindows(ctx context.Context, ws []sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	r := newReplay(ws, func(b *sdk.Batch) error { return give(ctx, b, f) })
	_, err := withLog(ctx, s, reading, func(l *dirlog.Log) (struct{}, error) {
		if s.settings().typed() {
			return struct{}{}, errNotRaw
		}
		r.log = l
		return struct{}{}, r.locate(ctx, r.tracks)
	})
	if err != nil {
		return nil, err
	}
	err = r.run(ctx)
	if g, ok := errors.AsType[given](err); ok {
		return r.spans(), g.error
	}
	return r.spans(), s.judge(s.settings(), replaying, linklog.OpError("replay "+sdk.DescribeWindows(ws), err))
}

// replay reads the files in their order, each for all windows that go on in it.
type replay struct {
	log    *dirlog.Log
	tracks []*track
	added  int // bytes, since the framers were released
}

// sharedBytes bounds what the framers of several windows hold together.
const sharedBytes = 4 << 20

func newReplay(ws []sdk.Window, give func(*sdk.Batch) error) *replay {
	r := &replay{}
	for _, w := range ws {
		r.tracks = append(r.tracks, &track{Window: w, framer: sinkkit.NewFramer(w.Stream, sdk.DefaultLimits, give)})
	}
	return r
}

// locate finds out which files hold the rest of each track.
func (r *replay) locate(ctx context.Context, tracks []*track) error {
	rest := make([]sdk.Window, len(tracks))
	for i, t := range tracks {
		if rest[i] = t.Window; len(t.left) > 0 {
			rest[i].From = t.left[0].From
		}
	}
	pieces, err := r.log.Pieces(ctx, rest)
	for i := 0; i < len(tracks) && err == nil; i++ {
		tracks[i].left = pieces[i]
	}
	return err
}

// run asks again where a file is gone: its rows may be in a merged one.
func (r *replay) run(ctx context.Context) error {
	for open := slices.Clone(r.tracks); ; {
		if open = slices.DeleteFunc(open, func(t *track) bool { return len(t.left) == 0 }); len(open) == 0 {
			return r.release()
		}
		oldest := slices.MinFunc(open, func(a, b *track) int { return cmp.Compare(a.left[0].Part.First, b.left[0].Part.First) })
		err := r.read(ctx, oldest.left[0].Part, open)
		if errors.Is(err, parts.ErrGone) {
			err = r.locate(ctx, open)
		}
		if err != nil {
			return err
		}
	}
}

// read takes the tracks through one file.
func (r *replay) read(ctx context.Context, part parts.Part, tracks []*track) error {
	file, err := r.log.File(part)
	if err != nil {
		return err
	}
	defer file.Close()
	ranges, owners := rangesIn(part, tracks)
	rows, err := rawfile.OpenFile(file, file.Size())
	if err == nil {
		err = rows.RowsOf(ctx, ranges, func(in int, rec *frame.Record, id []byte) error { return r.add(owners[in], rec, id) })
	}
	if err != nil {
		return r.blame(ctx, part, err)
	}
	for i := 0; i < len(ranges) && err == nil; i++ {
		err = owners[i].passTo(ranges[i].Next)
	}
	return err
}

// rangesIn returns what the tracks need next of a file, and the track of each range.
func rangesIn(part parts.Part, tracks []*track) (ranges []rawfile.Range, owners []*track) {
	for _, t := range tracks {
		for _, p := range t.ahead(part) {
			ranges, owners = append(ranges, rawfile.Range{Stream: t.Stream, Interval: p.Interval}), append(owners, t)
		}
	}
	return ranges, owners
}

func (r *replay) add(t *track, rec *frame.Record, id []byte) error {
	if err := t.add(rec, id); err != nil || len(r.tracks) == 1 {
		return err
	}
	if r.added += sinkkit.SizeOf(rec) + len(id); r.added < sharedBytes {
		return nil
	}
	return r.release()
}

// release gives what has been read.
func (r *replay) release() error {
	r.added = 0
	for _, t := range r.tracks {
		if err := t.framer.Release(); err != nil {
			return err
		}
	}
	return nil
}

func (r *replay) spans() (out []sdk.Span) {
	for _, t := range r.tracks {
		out = append(out, t.framer.Given()...)
	}
	return out
}

// given is an error of the caller's.
type given struct{ error }

func give(ctx context.Context, b *sdk.Batch, f func(*sdk.Batch) error) error {
	if err := ctx.Err(); err != nil {
		return given{err}
	}
	faultpoint.Hit("replay")
	if err := f(b); err != nil {
		return given{err}
	}
	return nil
}

// blame says whose error it is: the file's, unless it is the caller's or the
// disk's.
func (r *replay) blame(ctx context.Context, file parts.Part, err error) error {
	if _, ok := errors.AsType[given](err); ok || ctx.Err() != nil {
		return err
	}
	return r.log.Damaged(file, err)
}
