package skip

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/twg-io/twg/host/pipeline"
	"github.com/twg-io/twg/host/recordid"
	"github.com/twg-io/twg/host/typed"
	"github.com/twg-io/twg/sdk"
)

// ErrHeld says that nothing had to be sent.
var ErrHeld = errors.New("the sink holds the record already")

// Resend writes a skipped record to the gating sink under its old position.
// Recovery then finds that the secondaries lack it. cfg needs no source.
func Resend(ctx context.Context, cfg pipeline.Config, r *Record, patience time.Duration) error {
	if cfg.SinkCaps.Upserts {
		return errors.New("a table that upserts takes each stream in order, and is past this position; produce the record again instead")
	}
	ctx, cancel := within(ctx, patience)
	defer cancel()
	store := storeOf(cfg)
	if store != nil {
		if err := store.checkSkipped(ctx, r); err != nil {
			return err
		}
	}
	if err := rehearse(ctx, cfg, r); err != nil {
		return err
	}
	if store == nil {
		return send(ctx, cfg, r, sdk.Epoch{})
	}
	epoch, err := store.acquire(ctx, r.Stream())
	if err != nil {
		return err
	}
	if err := send(ctx, cfg, r, epoch); err != nil {
		return err
	}
	return store.checkHeld(ctx, r)
}

// checkSkipped keeps a wrong file from claiming positions that are still to be read.
func (s *store) checkSkipped(ctx context.Context, r *Record) error {
	set, err := s.coverage(ctx, r.Stream())
	switch {
	case err != nil:
		return err
	case r.heldBy(set):
		return ErrHeld
	case !set.Covers(r.positions()):
		return errors.New("this sink has not skipped the record; twg run delivers it from the source")
	}
	return nil
}

// checkHeld is needed because a sink confirms rows below its raw floor and drops them.
func (s *store) checkHeld(ctx context.Context, r *Record) error {
	set, err := s.coverage(ctx, r.Stream())
	if err == nil && !r.heldBy(set) {
		return errors.New("the sink was pruned beyond this position and takes nothing there any more")
	}
	return err
}

func send(ctx context.Context, cfg pipeline.Config, r *Record, epoch sdk.Epoch) error {
	b, err := r.batch(epoch)
	if err != nil {
		return err
	}
	return sendBatch(ctx, cfg, b)
}

// sendBatch writes b in a session of its own.
func sendBatch(ctx context.Context, cfg pipeline.Config, b *sdk.Batch) error {
	answer, answered := context.WithCancelCause(ctx)
	defer answered(nil)
	cfg.Limits.MaxRecordBytes = max(cfg.Limits.MaxRecordBytes, b.Frame.Len())
	w, err := cfg.Gate().Open(ctx, sdk.Session{ID: rand.Uint64() | 1, Role: sdk.RoleGating, Pipeline: cfg.Name, Owner: cfg.Owner, Limits: cfg.Limits,
		Report: func(r sdk.Receipt) { answered(verdict(r)) }, Flushed: func(uint64) {}, Fail: answered})
	if err != nil {
		return err
	}
	defer w.Close(ctx)
	if err := writeNow(ctx, w, b); err != nil {
		answered(err)
	}
	<-answer.Done()
	if err := context.Cause(answer); !errors.Is(err, errDurable) {
		return err
	}
	return nil
}

func (r *Record) batch(epoch sdk.Epoch) (*sdk.Batch, error) {
	b, err := batchOf(sdk.Span{Stream: r.Stream(), From: r.Position, Next: r.Next, Run: rand.Uint64() | 1, Epoch: epoch}, r.row())
	if err != nil {
		return nil, err
	}
	b.Seq = 1
	b.IDs, err = new(recordid.Hasher).Fill(nil, b.Frame)
	return b, err
}

func writeNow(ctx context.Context, w sdk.Writer, b *sdk.Batch) error {
	err := w.Write(ctx, b)
	if f, ok := w.(sdk.Flusher); ok && err == nil {
		return f.Flush(ctx, b.Seq)
	}
	return err
}

// errDurable ends the wait for a receipt that says all is well.
var errDurable = errors.New("durable")

func verdict(r sdk.Receipt) error {
	if len(r.Outcomes) == 0 {
		return errors.New("the sink's receipt is empty")
	}
	switch o := r.Outcomes[0]; {
	case o.Kind == sdk.Durable:
		return errDurable
	case len(o.Rejected) > 0:
		return fmt.Errorf("the sink still refuses it: %s", o.Rejected[0].Reason)
	default:
		return fmt.Errorf("the sink did not take it (%s): %s; try again once that has changed", o.Kind, typed.SinksReason(o))
	}
}
