// Package skip gets a pipeline past one record without losing it.
//
// An ordinary pipeline delivers the stream up to the record, so positions are
// committed by the gate as always. The record is then saved to a file, and only
// after that does its position become void in the store. A kill at any point
// leaves the record at the source, in the file, or both.
package skip

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/coverage"
)

// Request names a record and says where to save it.
type Request struct {
	// Stream is topic/partition. Incarnation may be empty if that is unambiguous.
	Stream, Incarnation string
	Position            int64
	Dir                 string
	// Patience is how long nothing may happen; zero: for ever.
	Patience time.Duration
}

// narrow adds the stream to a source's limits, under the name that the source has for it.
func (r Request) narrow(l sdk.Limits) sdk.Limits {
	l.OnlyTopic, l.OnlyIncarnation = r.Stream[:max(strings.LastIndex(r.Stream, "/"), 0)], offsetstore.Uncut(r.Incarnation)
	return l
}

func (r Request) matches(s sdk.Stream) bool {
	return r.Stream == fmt.Sprintf("%s/%d", s.Topic, s.Partition) && r.narrow(sdk.Limits{}).Wants(s)
}

// Skip saves the record, passes its position and returns the file's path.
// Secondaries get what is delivered on the way from recovery, in the next run.
func Skip(ctx context.Context, cfg pipeline.Config, req Request) (path string, err error) {
	store := storeOf(cfg)
	r, err := deliverUpTo(ctx, cfg, req, store == nil)
	switch {
	case err != nil:
		return "", err
	case store == nil:
		return r.path(req.Dir), nil
	}
	ctx, cancel := within(ctx, req.Patience)
	defer cancel()
	return r.path(req.Dir), store.pass(ctx, cfg, r, req.Dir)
}

// pass saves the record and makes its positions void.
func (s *store) pass(ctx context.Context, cfg pipeline.Config, r *Record, dir string) error {
	epoch, err := s.acquire(ctx, r.Stream())
	if err != nil {
		return err
	}
	set, err := s.coverage(ctx, r.Stream())
	if err != nil {
		return err
	}
	if hole := set.FirstHole(); hole != r.Position {
		return notNext(hole, r.Position)
	}
	if err := r.save(dir); err != nil {
		return err
	}
	if err := storeCursor(ctx, cfg, r, epoch); err != nil {
		return err
	}
	void := coverage.Void{Interval: set.Holes(r.positions())[0], Reason: coverage.Seek}
	return s.Record(ctx, sdk.LaneRaw, []sdk.CoverageRecord{{Stream: r.Stream(), Epoch: epoch, Void: []coverage.Void{void}}})
}

// notNext explains why a stream that stands at one position cannot skip another.
func notNext(at, wanted int64) error {
	if at > wanted {
		return fmt.Errorf("the stream is past it already, at %d; if an earlier twg skip got it there, the record is in that one's --dir", at)
	}
	return fmt.Errorf("there is no record at that position: the stream was delivered up to %d", at)
}

var errImpatient = errors.New("nothing has happened for as long as --connect-timeout allows")

func within(ctx context.Context, patience time.Duration) (context.Context, context.CancelFunc) {
	if patience <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeoutCause(ctx, patience, errImpatient)
}
