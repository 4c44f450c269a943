package sink

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/frame"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// Replay implements sdk.Replayer. Which file holds which positions is read,
// and durable, before the first row is; what is pruned before its turn
// comes is not reported. Batches ascend by position, and
// their spans together are the spans that are returned.
func (s *Sink) Replay(ctx context.Context, w sdk.Window, f func(*sdk.Batch) error) ([]sdk.Span, error) {
	r := &replay{stream: w.Stream, framer: sinkkit.NewFramer(w.Stream, sdk.DefaultLimits, func(b *sdk.Batch) error { return give(ctx, b, f) })}
	pieces, err := withLog(ctx, s, reading, func(l *dirlog.Log) ([]parts.Piece, error) {
		if s.settings().typed() {
			return nil, errNotRaw
		}
		r.log = l
		return l.Pieces(ctx, w.Stream, coverage.Interval{From: w.From, Next: w.Next})
	})
	if err != nil {
		return nil, err
	}
	if err = r.pieces(ctx, pieces, w.Next); err == nil {
		err = r.framer.Flush()
	}
	if g, ok := errors.AsType[given](err); ok {
		return r.framer.Given(), g.error
	}
	if err != nil {
		err = linklog.OpError(fmt.Sprintf("replay [%d,%d) of %s", w.From, w.Next, w.Stream), err)
	}
	return r.framer.Given(), s.judge(s.settings(), replaying, err)
}

// replay is a Replay on its way.
type replay struct {
	log    *dirlog.Log
	stream sdk.Stream
	framer *sinkkit.Framer
	prefix []byte
}

// pieces asks again where a file is gone: its rows may be in a merged one.
func (r *replay) pieces(ctx context.Context, left []parts.Piece, end int64) (err error) {
	for len(left) > 0 && err == nil {
		if err = r.piece(ctx, left[0]); errors.Is(err, parts.ErrGone) {
			left, err = r.log.Pieces(ctx, r.stream, coverage.Interval{From: left[0].From, Next: end})
		} else {
			left = left[1:]
		}
	}
	return err
}

// piece reads what one file holds.
func (r *replay) piece(ctx context.Context, p parts.Piece) error {
	if err := r.framer.Begin(p.From); err != nil {
		return err
	}
	file, err := r.log.File(p.Part)
	if err != nil {
		return err
	}
	defer file.Close()
	rows, err := rawfile.OpenFile(file, file.Size())
	if err == nil {
		err = rows.Rows(ctx, r.stream, p.Interval, r.row)
	}
	if err != nil {
		return r.blame(ctx, p.Part, err)
	}
	r.framer.End(p.Next)
	return nil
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

func (r *replay) row(rec *frame.Record, id []byte) error {
	if err := r.checkID(rec.Position, id); err != nil {
		return err
	}
	return r.framer.Add(rec, id)
}

// checkID holds a record id against the row: its stream's 16 bits are those of
// the other rows, and its 48 bits are the position.
func (r *replay) checkID(position int64, id []byte) error {
	if r.prefix == nil {
		r.prefix = []byte{id[0], id[1]}
	}
	if [2]byte(id) != [2]byte(r.prefix) || int64(binary.BigEndian.Uint64(id)&(1<<48-1)) != position {
		return fmt.Errorf("position %d of %s has record id %x, which is of another row", position, r.stream, id)
	}
	return nil
}
