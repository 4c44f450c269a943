package source

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twg-io/twg/plugins/kafka-source/recordbatch"
	"github.com/twg-io/twg/sdk"
)

// deadEnd is a place in a partition that no later attempt can read.
type deadEnd struct {
	run  *run
	next int64 // the offset behind it
	err  error
}

func (d *deadEnd) Unwrap() error { return d.err }

func (d *deadEnd) Error() string {
	return fmt.Sprintf("%v. To give up these records, move the group to offset %d, or run: twg reset --stream=%s --start=%[2]d PIPELINE_FILE",
		d.err, d.next, d.run.partition())
}

// unreadable is the error for records that have arrived intact and cannot be passed on.
func unreadable(x *run, next int64, err error) error {
	if errors.Is(err, recordbatch.ErrTooLarge) {
		err = fmt.Errorf("%w; raise max_batch_bytes to read it", err)
	}
	return sdk.Errorf(sdk.KindFatal, "read "+x.stream.String(), "%w", &deadEnd{x, next, err})
}

// fetchDamaged is fetchAgain for a damaged batch. The halt goes by way of the
// sender, behind the good records.
func (r *reader) fetchDamaged(x *run, next int64, err error) (part, bool) {
	if fatal := r.fetchLater(x, err); fatal != nil {
		return part{run: x, halt: sdk.Errorf(sdk.KindFatal, "", "%w", &deadEnd{x, next, fatal})}, true
	}
	return part{}, false
}

// fail halts the pipeline. The host then drops what is in flight, so the records
// before a dead end are made durable first: whoever passes it would pass them too.
func (s *sender) fail(ctx context.Context, err error) {
	if end, ok := errors.AsType[*deadEnd](err); ok && s.flush(ctx) == nil {
		s.settle(ctx, end.run)
	}
	if ctx.Err() == nil {
		s.events.Fail(err)
	}
}

// settle has the host commit what it has of a run, as before a revoke.
func (r *reader) settle(ctx context.Context, x *run) {
	r.announcing.Lock()
	r.settling = true
	// Without the stream the host might think that it has caught up.
	r.events.Topics([]sdk.Topic{{Name: x.stream.Topic, Presence: sdk.TopicPending, Reason: "it cannot be read to its end"}})
	r.announcing.Unlock()
	deadline := time.Now().Add(r.set.RevokeTimeout)
	wait, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	if err := r.events.Revoking(wait, []uint64{x.id}, deadline); err != nil && ctx.Err() == nil {
		r.log.Warn("the records before an unreadable batch are not durable yet; run again before passing it", "partition", x.partition().String(), "error", err)
	}
}
