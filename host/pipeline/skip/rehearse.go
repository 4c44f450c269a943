package skip

import (
	"context"
	"errors"
	"fmt"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
)

// rehearse fails unless the contracts make a row of r. A typed sink takes a position
// only once, also for a record that is refused or filtered.
func rehearse(ctx context.Context, cfg pipeline.Config, r *Record) error {
	if cfg.Tables == nil {
		return nil
	}
	cfg.Sink = critic{}
	return send(ctx, cfg, r, sdk.Epoch{})
}

// critic is a typed sink that writes nothing, and ends its session with what it has seen.
type critic struct{ sdk.Sink }

func (c critic) Open(context.Context, sdk.Session) (sdk.Writer, error) { return c, nil }

func (critic) Close(context.Context) error { return nil }

func (critic) Write(_ context.Context, b *sdk.Batch) error {
	switch {
	case len(b.Typed.Refused) > 0:
		r := b.Typed.Refused[0]
		return fmt.Errorf("contract %q refuses it (%s): %s; nothing was sent, so correct the record or the contract", r.Contract, r.Reason, r.Detail)
	case len(b.Typed.Tables) == 0:
		return errors.New("it is filtered out and would give no row; nothing was sent")
	}
	return errDurable
}
