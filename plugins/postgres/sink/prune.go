package sink

import (
	"context"
	"errors"

	"github.com/twg-io/twg/plugins/postgres/pgdial"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/plugins/postgres/rawtable"
	"github.com/twg-io/twg/sdk"
)

// Prune implements sdk.RecoveryStore. It has a connection of its own: it may
// take long, and nothing waits for it.
func (s *Sink) Prune(ctx context.Context, p []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	cfg, err := s.config()
	if err != nil {
		return nil, err
	} else if cfg.typed != nil {
		return nil, errTyped
	}
	return cfg.prune(ctx, p, dryRun)
}

// prune goes on after a change of the table if a new connection accepts that,
// as it does a rewrite or a new partition.
func (c *config) prune(ctx context.Context, p []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	deleted := make([]int64, len(p))
	for {
		done, err := c.pruneUntilChanged(ctx, p, dryRun)
		if !dryRun { // which counts all rows again
			for i := range done {
				deleted[i] += done[i].Rows
				done[i].Rows = deleted[i]
			}
		}
		if !errors.Is(err, pgstore.ErrReplaced) {
			return done, err
		}
	}
}

func (c *config) pruneUntilChanged(ctx context.Context, p []sdk.Prune, dryRun bool) ([]sdk.Pruned, error) {
	o, err := c.open(ctx)
	if err != nil {
		return nil, err
	}
	defer pgdial.Discard(o.conn)
	defer c.dial.Watch(ctx, o.conn)()
	if err := o.checkPrunable(ctx); err != nil {
		return nil, err
	}
	pruned, err := o.store.Prune(ctx, o.conn, p, dryRun, o.checkPrunable)
	return pruned, advise(err)
}

func (o *opened) checkPrunable(ctx context.Context) error {
	return o.checkWhole(ctx, rawtable.Select, rawtable.Delete)
}
