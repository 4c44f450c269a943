package skip

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
)

// deliverUpTo runs the pipeline on the record's stream until all before the
// record is durable, and returns the record. With past, the record is saved on
// the way and the run ends behind it.
func deliverUpTo(ctx context.Context, cfg pipeline.Config, req Request, past bool) (*Record, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	patience := cmp.Or(max(req.Patience, 0), math.MaxInt64)
	timer := time.AfterFunc(patience, func() { cancel(errImpatient) })
	defer timer.Stop()
	src := &narrowed{Source: cfg.Source, req: req, pipeline: cfg.Name, past: past, endless: cfg.SourceCaps.Origin == sdk.OriginResumable,
		singly: cfg.SourceCaps.Position == sdk.PositionStore && cfg.SourceCaps.Origin == sdk.OriginReplayable,
		moved:  func() { timer.Reset(patience) }, abort: cancel}
	cfg.Source, cfg.Secondaries, cfg.Role, cfg.UntilCaughtUp = src, nil, pipeline.RoleIngest, true
	p := pipeline.New(cfg)
	if err := cmp.Or(p.Run(ctx), context.Cause(ctx)); err != nil {
		return nil, src.explain(err, p.Status())
	}
	return src.result(p.Status())
}

// explain says what a run that ran out of patience was waiting for.
func (n *narrowed) explain(err error, s pipeline.Status) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch failed := cmp.Or(s.SinkError, s.Observed.SourceError); {
	case !errors.Is(err, errImpatient):
		return err
	case failed != nil:
		return fmt.Errorf("%w: %w", err, failed)
	case n.stream == nil:
		return errors.New("the source has not offered this stream; check the name with twg status, see that the source is allowed to read it, and stop the hosts that run this pipeline")
	case n.endless:
		return fmt.Errorf("%w; the peer has to connect and send the record again", err)
	}
	return err
}

func (n *narrowed) result(s pipeline.Status) (*Record, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if len(s.Streams) == 0 {
		return nil, errors.New("the source took the stream away; stop the hosts that run this pipeline and try again")
	}
	at := s.Streams[0].Committed
	if n.found == nil || n.past && at < n.found.Next {
		return nil, notNext(at, n.req.Position)
	}
	return n.found, nil
}
