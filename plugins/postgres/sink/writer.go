package sink

import (
	"context"
	"fmt"

	"github.com/twg-io/twg/plugins/postgres/copyrow"
	"github.com/twg-io/twg/plugins/postgres/pgstore"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/sinkkit"
)

// writer is a session. Its workers are lanes, one for each connection.
type writer struct {
	*sinkkit.Batcher
	token [16]byte // the session, at the server
}

func newWriter(ctx context.Context, cfg *config, ses sdk.Session) (*writer, error) {
	limits := sinkkit.Limits{Rows: int64(cfg.set.MaxTxRows), Bytes: int64(cfg.set.MaxTxBytes), Age: cfg.set.Linger}
	w := &writer{sinkkit.NewBatcher(ses, limits, sinkkit.EpochFitsRole, checkName), pgstore.NewSession()}
	var lanes []*lane
	var workers []sinkkit.Worker
	for i := range cfg.set.Connections {
		o, err := cfg.within(ses.Limits.ConnectWithin).openToWrite(ctx)
		if err != nil {
			for _, l := range lanes {
				l.discard()
			}
			return nil, err
		}
		l := newLane(w, cfg, o, cfg.troubles.write[i])
		lanes, workers = append(lanes, l), append(workers, l.run)
	}
	w.Run(workers...)
	return w, nil
}

func checkName(p *sinkkit.Part) error {
	if err := copyrow.Check(p.Span.Stream); err != nil {
		return fmt.Errorf("stream %s: %w", p.Span.Stream, err)
	}
	return nil
}
