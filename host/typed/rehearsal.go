package typed

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// Rehearsal is sink for a Retry that is to change nothing: it lists the real records,
// and confirms batches without writing them.
func Rehearsal(sink Keeper) Keeper { return rehearsal{sink} }

type rehearsal struct{ Keeper }

func (rehearsal) Open(_ context.Context, ses sdk.Session) (sdk.Writer, error) {
	return discard{ses}, nil
}

type discard struct{ ses sdk.Session }

func (d discard) Write(_ context.Context, b *sdk.Batch) error {
	d.ses.Report(sdk.AllDurable(d.ses.ID, b))
	d.ses.Flushed(b.Seq)
	return nil
}

func (discard) Close(context.Context) error { return nil }
