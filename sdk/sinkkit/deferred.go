package sinkkit

import (
	"context"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// Buffer is a target that takes rows now and makes them durable later. Its methods
// are called one at a time, and not again after an error.
type Buffer interface {
	// Add copies the batch's rows, and says whether it is time to Sync.
	Add(context.Context, *sdk.Batch) (full bool, err error)
	// Sync puts everything that was added on stable storage.
	Sync(context.Context) error
}

// Deferred returns the session of a sink with DurableFlush. It answers Written at
// once, and syncs when the buffer is full, when the host asks, and at Close.
func Deferred(ses sdk.Session, buf Buffer) sdk.Writer { return &deferred{ses: ses, buf: buf} }

type deferred struct {
	ses sdk.Session
	buf Buffer

	mu                   sync.Mutex
	taken, asked, synced uint64
	err                  error // stays: a Sync that follows a failed one proves nothing
}

func (d *deferred) Write(ctx context.Context, b *sdk.Batch) error {
	return d.step(func() error {
		full, err := d.buf.Add(ctx, b)
		if err != nil {
			return err
		}
		d.taken = b.Seq
		d.ses.Report(sdk.AllOutcome(d.ses.ID, b, sdk.Written, ""))
		if full {
			return d.sync(ctx)
		}
		return d.syncIfAsked(ctx)
	})
}

func (d *deferred) Flush(ctx context.Context, seq uint64) error {
	return d.step(func() error {
		d.asked = max(d.asked, seq)
		return d.syncIfAsked(ctx)
	})
}

func (d *deferred) Close(ctx context.Context) error {
	return d.step(func() error {
		if err := ctx.Err(); err != nil || d.taken == d.synced {
			return err
		}
		return d.sync(ctx)
	})
}

func (d *deferred) step(f func() error) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.err == nil {
		d.err = f()
	}
	return d.err
}

// syncIfAsked lets a Flush that has overtaken its batches wait for the last of them.
func (d *deferred) syncIfAsked(ctx context.Context) error {
	if d.asked <= d.synced || d.asked > d.taken {
		return nil
	}
	return d.sync(ctx)
}

func (d *deferred) sync(ctx context.Context) error {
	if err := d.buf.Sync(ctx); err != nil {
		return err
	}
	d.synced = d.taken
	d.ses.Flushed(d.synced)
	return nil
}
