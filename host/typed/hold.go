package typed

import (
	"context"

	"github.com/twg-io/twg/sdk"
)

// Hold returns once refused records of b are durable in an audit trail. kept says that
// the gating sink keeps them too.
type Hold func(ctx context.Context, b *sdk.Batch, refused []sdk.Refusal, kept bool) error

// hold comes before the gating write. To a sink that keeps no refused records, those
// that are held look filtered.
func (w *writer) hold(ctx context.Context, raw *sdk.Batch, p *part) error {
	refused, kept := p.typed.Refused, w.tables.cfg.Caps.KeepsRefused
	if w.use.Hold == nil || len(refused) == 0 {
		return nil
	}
	if !kept {
		p.typed.Refused = nil
	}
	return w.use.Hold(ctx, raw, refused, kept)
}
