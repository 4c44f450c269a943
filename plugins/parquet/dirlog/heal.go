package dirlog

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/disk"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/sdk"
)

// A merged file stands for the commits that its name spans. That is wrong if it comes
// from another log, or from this one before it lost its end and used the numbers again.

// CheckMerged refuses a raw directory whose next commits would pass for leftovers.
func (l *Log) CheckMerged(ctx context.Context) error {
	listing, err := l.Folder().List()
	for _, p := range slices.Backward(listing.Live) {
		if p.Merged && err == nil {
			return l.checkOwn(ctx, p, nil)
		}
	}
	return err
}

// Heal is that of a raw directory's Folder.
func (l *Log) Heal(ctx context.Context) (removed int, _ error) {
	return l.Folder().Heal(func(merged parts.Part, lacked []footer.Span) error { return l.checkOwn(ctx, merged, lacked) })
}

// checkOwn fails if the log needs a file within merged's range. lacked may also be the
// spans of a sleeper's file, which was never a commit and has to go.
func (l *Log) checkOwn(ctx context.Context, merged parts.Part, lacked []footer.Span) error {
	if err := l.log.Recheck(ctx); err != nil {
		return err
	}
	path := filepath.Join(l.Path(), l.Folder().Name(merged))
	return l.log.Current(ctx, func() error {
		if merged.Last >= l.log.Checkpoint() {
			return sdk.Errorf(sdk.KindFatal, "", "%s%s does not belong to the numbered files beside it; restore the whole directory from one backup, or move that file out and keep it: its rows come again only as far as the source or raw has them", disk.Caveat(l.dir), path)
		}
		return l.checkElsewhere(ctx, path, lacked)
	})
}

func (l *Log) checkElsewhere(ctx context.Context, merged string, lacked []footer.Span) error {
	if len(lacked) == 0 {
		return nil
	}
	if err := l.listFiles(ctx); err != nil || !slices.ContainsFunc(lacked, l.lacksFile) {
		return err
	}
	return sdk.Errorf(sdk.KindFatal, "", "%s%s lacks rows that only numbered files within its range have; move it out if it came from another directory, or else restore the later files that are missing", disk.Caveat(l.dir), merged)
}

func (l *Log) lacksFile(s footer.Span) bool {
	_, whole := l.piecesOf(s.Stream, s.Interval)
	return !whole
}
