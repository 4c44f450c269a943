package sink

import (
	"cmp"
	"context"
	"log/slog"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/plugins/parquet/tablelog"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

var _ sdk.RefusedLister = (*Sink)(nil)

const listing activity = "read refused records from"

var (
	errNotTyped = sdk.Errorf(sdk.KindFatal, "", `the sink is raw, and has no refused records: only one with mode = "append" does`)
	errNotRaw   = sdk.Errorf(sdk.KindFatal, "", "the sink is typed, and has no raw records to replay or prune")
)

// typedBody is a file for each table that gets rows, and one of refused records.
type typedBody struct {
	*tablelog.Draft
	tables *tablelog.Writer
}

func (t typedBody) size() (rows, bytes int64) { return t.Rows(), t.Bytes() }

func (t typedBody) add(ctx context.Context, b *sdk.Batch, rows [][]sdk.RowRange) error {
	typed, err := t.tables.Read(b)
	if err != nil {
		return err
	}
	for i, span := range b.Spans {
		for _, some := range rows[i] {
			if err := t.Append(ctx, typed, span.Stream, some); err != nil {
				return err
			}
		}
	}
	return nil
}

// retry commits a batch of refused records by itself, and answers it.
func (w *writer) retry(ctx context.Context, b *sdk.Batch) error {
	if w.tables == nil {
		return errNotTyped
	}
	if _, err := sinkkit.Split(w.Session(), b, checkName); err != nil {
		return err
	}
	typed, err := w.tables.Read(b)
	if err != nil {
		return err
	}
	if err := w.judge(w.tables.Retry(ctx, typed)); err != nil {
		return err
	}
	faultpoint.Hit("receipt")
	w.report(batch{b.Seq, b.Spans}, nil)
	return nil
}

// ListRefused implements sdk.RefusedLister.
func (s *Sink) ListRefused(ctx context.Context, q sdk.RefusedQuery, f func(*sdk.RefusedRecord) error) error {
	dir, set, err := s.open(ctx)
	if err != nil || dir.Tables == nil {
		return cmp.Or(err, error(errNotTyped))
	}
	var callers error
	err = dir.Tables.ListRefused(ctx, q, func(r *sdk.RefusedRecord) error {
		callers = f(r)
		return callers
	})
	if callers != nil {
		return callers
	}
	return s.judge(set, listing, err)
}

// ReadTable implements sdk.TableReader, for a directory that has one contract.
func (s *Sink) ReadTable(ctx context.Context, q sdk.TableQuery, f func([]string) error) error {
	dir, set, err := s.open(ctx)
	if err != nil {
		return err
	}
	if dir.Tables == nil || len(set.contracts) != 1 || set.contracts[0].Name != q.Contract {
		return sdk.Errorf(sdk.KindFatal, "read typed rows", "%q is not the directory's only contract", q.Contract)
	}
	return dir.Tables.ReadTables(ctx, q.Columns, f)
}

// checkTables keeps a host whose contracts do not fit from fencing one that runs.
func (s *Sink) checkTables(ctx context.Context) error {
	dir, set, err := s.open(ctx)
	if err != nil || dir.Tables == nil {
		return err
	}
	return dir.Tables.NewWriter(set.contracts, set.naming(), rawfile.Options{}).Check(ctx)
}

// checkedFiles keeps a start quick. The newest matter most: their records can still be read again.
const checkedFiles = 2000

func warnOfDamage(ctx context.Context, l *tablelog.Log) {
	if errs := l.CheckFooters(ctx, checkedFiles); len(errs) > 0 {
		slog.Warn("files of the tables cannot be read; writing goes on. Restore them, or give the sink an empty dir while the source or raw still has their records",
			"files", len(errs), "newest", errs[0])
	}
	if holes, err := l.Holes(ctx); err == nil && len(holes) > 0 {
		slog.Warn("recent files of the tables are missing, and their rows are not written again. Restore them, or give the sink an empty dir while the source or raw still has their records",
			"files", len(holes), "first", holes[0])
	}
}
