package skip

import (
	"context"
	"fmt"
	"math/rand/v2"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
)

// storeCursor stores the source's cursor for the end of the record, by which the
// next run notices a cut: no cursor from before a seek is used. The span is empty,
// so the cursor counts only once the record is passed.
func storeCursor(ctx context.Context, cfg pipeline.Config, r *Record, epoch sdk.Epoch) error {
	if r.cursor == nil {
		return nil
	}
	b, err := batchOf(sdk.Span{Stream: r.Stream(), From: r.Position, Next: r.Position, Run: rand.Uint64() | 1, Epoch: epoch})
	if err != nil {
		return err
	}
	b.Seq, b.Cursors = 1, []sdk.Cursor{{Stream: r.Stream(), Position: r.Next, Token: r.cursor}}
	if err := sendBatch(ctx, cfg, b); err != nil {
		return fmt.Errorf("store the cursor behind the record: %w", err)
	}
	return nil
}

func cursorAt(b *sdk.Batch, position int64) []byte {
	for _, c := range b.Cursors {
		if c.Position == position {
			return append([]byte(nil), c.Token...)
		}
	}
	return nil
}
