package sink

import (
	"context"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/parquet/dirlog"
	"github.com/twg-io/twg/plugins/parquet/footer"
	"github.com/twg-io/twg/plugins/parquet/rawfile"
	"github.com/twg-io/twg/sdk"
)

// body is the rows of a commit that is not made yet.
type body interface {
	// add copies rows of the batch, given by span.
	add(ctx context.Context, b *sdk.Batch, rows [][]sdk.RowRange) error
	// size counts the rows, and their bytes before compression.
	size() (rows, bytes int64)
	// Crowded asks for the commit before any limit is reached.
	Crowded() bool
	Commit(context.Context, *footer.Footer, []dirlog.Claim) (*dirlog.Rollback, error)
	// Discard gives up what is not committed.
	Discard()
}

// rawBody is one file, which is the commit.
type rawBody struct {
	log *dirlog.Log
	opt rawfile.Options

	temp *dirlog.Temp // nil: no row yet
	raw  *rawfile.Writer
}

func rawBodies(log *dirlog.Log, opt rawfile.Options) func() body {
	return func() body { return &rawBody{log: log, opt: opt} }
}

func (r *rawBody) add(_ context.Context, b *sdk.Batch, rows [][]sdk.RowRange) error {
	for i, span := range b.Spans {
		for _, some := range rows[i] {
			if err := r.begin(); err != nil {
				return err
			}
			if err := r.raw.Append(b.Frame, b.IDs, span.Stream, some.From, some.To); err != nil {
				return err
			}
		}
	}
	return nil
}

// begin gets a temporary file and an encoder, the first time.
func (r *rawBody) begin() (err error) {
	if r.temp != nil {
		return nil
	}
	if r.temp, err = r.log.Temp(); err != nil {
		return err
	}
	r.raw = rawfile.NewWriter(r.temp, r.opt)
	return nil
}

func (r *rawBody) size() (rows, bytes int64) {
	if r.raw == nil {
		return 0, 0
	}
	return r.raw.Rows(), r.raw.Bytes()
}

func (*rawBody) Crowded() bool { return false }

func (r *rawBody) Commit(ctx context.Context, f *footer.Footer, claims []dirlog.Claim) (*dirlog.Rollback, error) {
	if err := r.finish(f); err != nil {
		return nil, err
	}
	faultpoint.Hit("close")
	if err := r.temp.Sync(); err != nil {
		return nil, err
	}
	return r.log.Commit(ctx, r.temp, f, claims)
}

func (r *rawBody) finish(f *footer.Footer) error {
	if err := r.begin(); err != nil {
		return err
	}
	return r.raw.Finish(f)
}

func (r *rawBody) Discard() {
	if r.temp != nil {
		r.temp.Discard() // a leftover is hidden, and the next Open removes it
	}
}
