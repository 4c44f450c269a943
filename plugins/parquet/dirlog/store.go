package dirlog

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/linklog"
	"github.com/twg-io/twg/sdk"
)

// Acquire issues a new epoch for each stream: a commit of no rows, durable
// when Acquire returns.
func (l *Log) Acquire(ctx context.Context, owner string, streams []sdk.Stream) ([]sdk.Acquired, error) {
	for _, s := range streams {
		if err := footer.CheckStream(s); err != nil {
			return nil, sdk.Errorf(sdk.KindFatal, "acquire epochs in "+l.Path(), "%w", err)
		}
	}
	if len(streams) == 0 {
		return nil, nil
	}
	var out []sdk.Acquired
	err := l.log.Append(ctx, func() (_ *Temp, _ *footer.Footer, err error) {
		tx := l.st.begin()
		if out, err = tx.Acquire(owner, streams); err != nil {
			return nil, nil, err
		}
		return l.plain(footerOf(footer.Acquire, tx.Change()))
	})
	faultpoint.Hit("acquire")
	if err != nil {
		return nil, linklog.OpError("acquire epochs in "+l.Path(), err)
	}
	return out, nil
}

// Coverage reads what the log holds now of each stream, and makes that
// durable before it returns.
func (l *Log) Coverage(ctx context.Context, streams []sdk.Stream) ([]sdk.StreamCoverage, error) {
	var out []sdk.StreamCoverage
	err := l.log.Current(ctx, func() error {
		out = l.st.begin().Coverage(sdk.LaneRaw, streams)
		return nil
	})
	return out, linklog.OpError("read coverage of "+l.Path(), err)
}

// Cursors returns, for each stream that has one, the newest cursor at or
// below its contiguous frontier.
func (l *Log) Cursors(ctx context.Context, streams []sdk.Stream) ([]sdk.Cursor, error) {
	var out []sdk.Cursor
	err := l.log.Current(ctx, func() error {
		out = l.st.begin().Cursors(streams)
		return nil
	})
	return out, linklog.OpError("read cursors of "+l.Path(), err)
}

// Record adds coverage without rows under the streams' epochs, all or none.
// A void takes only what is neither held nor void yet.
func (l *Log) Record(ctx context.Context, records []sdk.CoverageRecord) error {
	err := l.log.Renew(ctx, func() (*Temp, *footer.Footer, error) {
		f, err := l.recordFooter(records)
		if err == nil && len(f.Spans)+len(f.Voids) == 0 {
			err = linklog.ErrNothing
		}
		if err != nil {
			return nil, nil, err
		}
		return l.plain(f)
	})
	return linklog.OpError("record coverage in "+l.Path(), err)
}

func (l *Log) recordFooter(records []sdk.CoverageRecord) (*footer.Footer, error) {
	tx := l.st.begin()
	if err := tx.Record(sdk.LaneRaw, records); err != nil {
		return nil, err
	}
	f := footerOf(footer.Record, tx.Change())
	for _, r := range records {
		if !r.Epoch.IsZero() {
			f.Epochs = append(f.Epochs, footer.Epoch{Stream: r.Stream, Epoch: r.Epoch})
		}
	}
	return f, nil
}

// fence says why a claim does not hold; empty: it does.
func (l *Log) fence(c Claim) string {
	switch err := l.st.peek(c.Stream).Fence(c.Epoch); {
	case err == nil:
		return ""
	case c.Epoch.IsZero():
		return err.Error() + "; a directory that has gated cannot become a secondary, so give this sink a new dir"
	default:
		return err.Error()
	}
}

// Check says whether epochs that are given are the current ones.
func (l *Log) Check(ctx context.Context, claims []Claim) error {
	err := l.log.Current(ctx, func() error {
		for _, c := range claims {
			if reason := l.fence(c); reason != "" {
				return sdk.Errorf(sdk.KindFenced, "", "%s", reason)
			}
		}
		return nil
	})
	return linklog.OpError("check epochs in "+l.Path(), err)
}

// Streams returns every stream that the log has an epoch or coverage of.
func (l *Log) Streams(ctx context.Context) ([]sdk.Stream, error) {
	var out []sdk.Stream
	err := l.log.Current(ctx, func() error {
		out = l.st.begin().Streams()
		return nil
	})
	return out, linklog.OpError("list streams of "+l.Path(), err)
}

// RawExtents returns the ranges that are held or were pruned.
func (l *Log) RawExtents(ctx context.Context) ([]sdk.Window, error) {
	var out []sdk.Window
	err := l.log.Current(ctx, func() error {
		out = l.st.RawExtents()
		return nil
	})
	return out, linklog.OpError("list streams of "+l.Path(), err)
}

// RawFloors returns, for each stream, the position below which it was pruned.
func (l *Log) RawFloors(ctx context.Context, streams []sdk.Stream) ([]int64, error) {
	var out []int64
	err := l.log.Current(ctx, func() error {
		for _, s := range streams {
			out = append(out, l.st.peek(s).Floor)
		}
		return nil
	})
	return out, linklog.OpError("read raw floors of "+l.Path(), err)
}
