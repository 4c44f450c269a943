package sink

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// writer is a session. Its workers are lanes, one for each connection.
type writer struct {
	*sinkkit.Batcher
	token [16]byte // the session, at the server
	loan  *loan    // of the first lane
	lanes atomic.Int32

	backends sync.Map // keys are the lanes' process ids, as text
}

func newWriter(ctx context.Context, cfg *config, ses sdk.Session) (*writer, error) {
	limits := sinkkit.Limits{Rows: int64(cfg.set.MaxTxRows), Bytes: int64(cfg.set.MaxTxBytes), Age: cfg.set.Linger}
	w := &writer{Batcher: sinkkit.NewBatcher(ses, limits, sinkkit.EpochFitsRole, checkName), token: pgstore.NewSession()}
	cfg = cfg.forSession()
	workers, err := w.connect(ctx, cfg, max(cfg.set.Connections, 1))
	switch {
	case err != nil:
		return nil, err
	case cfg.set.Connections == 0 && ses.Role == sdk.RoleGating: // a live secondary must not compete with it
		w.RunUpTo(len(cfg.troubles.write), cfg.family, workers[0], w.hire(cfg))
	case cfg.set.Connections == 0 && ses.Rebuilds:
		w.RunUpTo(len(cfg.troubles.write), nil, workers[0], w.hire(cfg))
	case cfg.typed != nil && cfg.typed.Upsert: // a log's files keep their order
		w.RunGrouped(func(topic string) string { return topic }, workers...)
	default:
		w.Run(workers...)
	}
	return w, nil
}

// connect opens the lanes that a session begins with.
func (w *writer) connect(ctx context.Context, cfg *config, n int) (workers []sinkkit.Worker, _ error) {
	conns, err := cfg.within(w.Session().Limits.ConnectWithin).openSeveral(ctx, n, w.Session().Rebuilds)
	for i, o := range conns {
		l := newLane(w, cfg, o, cfg.troubles.write[i])
		if workers = append(workers, l.run); i == 0 {
			w.loan = l.loan
		}
	}
	return workers, err
}

// hire returns the function that opens the lanes after the first.
func (w *writer) hire(cfg *config) func(context.Context) sinkkit.Worker {
	hired := 0
	return func(ctx context.Context) sinkkit.Worker {
		o := cfg.openExtra(ctx)
		if o == nil {
			return nil
		}
		hired++
		return newLane(w, cfg, o, cfg.troubles.write[hired]).run
	}
}

func checkName(p *sinkkit.Part) error {
	if err := copyrow.Check(p.Span.Stream); err != nil {
		return fmt.Errorf("stream %s: %w", p.Span.Stream, err)
	}
	return nil
}
