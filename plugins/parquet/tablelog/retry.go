package tablelog

import (
	"context"
	"errors"
	"maps"
	"math"
	"slices"

	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/parts"
	"github.com/twg-io/twg/plugins/parquet/refusals"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
	"github.com/twg-io/twg/sdk/sinkkit"
)

var errOtherRetry = errors.New("another retry committed first")

func (l *Log) retriesSoFar() uint64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.retries
}

// Retry gives the records of b that are still refused their new outcome, in one commit.
// That is linked only if no other retry was since the refused records were read; other
// commits have other positions, and do not matter.
func (w *Writer) Retry(ctx context.Context, b Batch) error {
	for {
		if err := w.retryOnce(ctx, b); !errors.Is(err, errOtherRetry) {
			return err
		}
	}
}

func (w *Writer) retryOnce(ctx context.Context, b Batch) error {
	f, err := w.beginRetry(ctx)
	if err != nil {
		return err
	}
	r := retry{Draft: w.Begin(), batch: b, replaced: parts.Held{}}
	defer r.Discard()
	for s, rows := range rowsByPosition(b.Batch) {
		if err := r.rewrite(ctx, s, rows); err != nil {
			return err
		}
	}
	if !r.found {
		return nil
	}
	if err := r.finish(f, r.replaced.Spans()); err != nil {
		return err
	}
	_, err = r.link(ctx, f, nil)
	return err
}

// beginRetry counts the retries at a moment when all of them are in the folder.
func (w *Writer) beginRetry(ctx context.Context) (*footer.Footer, error) {
	f := &footer.Footer{CommitID: dirlog.NewCommitID(), Kind: footer.Data}
	err := w.log.Commits.Links().Current(ctx, func() error {
		f.Typed = &footer.Typed{Retries: w.log.retriesSoFar() + 1}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return f, w.kept.Reload(ctx, math.MaxUint64)
}

func rowsByPosition(b *sdk.Batch) map[sdk.Stream]map[int64]int {
	out := map[sdk.Stream]map[int64]int{}
	for row := range sinkkit.Rows(b.RowRanges()) {
		s := b.Frame.Stream(b.Frame.StreamIndex(row))
		if out[s] == nil {
			out[s] = map[int64]int{}
		}
		out[s][b.Frame.Position(row)] = row
	}
	return out
}

type retry struct {
	*Draft
	batch    Batch
	replaced parts.Held // what the new file of refused records stands for
	found    bool       // a record of the batch was still refused
}

// rewrite goes through a stream's refused records from the batch's first to its last.
// Those that are not in the batch are carried over.
func (r *retry) rewrite(ctx context.Context, s sdk.Stream, rows map[int64]int) error {
	if _, err := r.file(Refused, s); err != nil {
		return err
	}
	positions := slices.Collect(maps.Keys(rows))
	hull := coverage.Interval{From: slices.Min(positions), Next: slices.Max(positions) + 1}
	read, err := refusals.Scan(ctx, r.w.kept, s, hull, func(old *sdk.RefusedRecord) error {
		row, ok := rows[old.Record.Position]
		if !ok {
			return r.refuse(old)
		}
		r.found = true
		return r.Append(ctx, r.batch, s, sdk.RowRange{From: row, To: row + 1})
	})
	r.replaced.Add(read...)
	return err
}
