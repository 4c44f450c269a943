package source

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/sdk"
)

// A mount that hangs returns no error, and shows no lag since nothing is seen to grow.

const watchEvery = 5 * time.Second

// pulse is how the scanner gets on. Safe for concurrent use.
type pulse struct {
	looking atomic.Bool
	moved   atomic.Bool
	listing atomic.Pointer[error] // why the last one failed
}

func (p *pulse) beat() { p.moved.Store(true) }

// trouble is nil unless the scanner fails, or has stood still since the last call.
func (p *pulse) trouble() error {
	if p.looking.Load() && !p.moved.Swap(false) {
		return errors.New("the file system does not answer; check the mount and its server")
	}
	if err := p.listing.Load(); err != nil {
		return *err
	}
	return nil
}

// watch tells the host while the files cannot be listed, until ctx ends.
func (r *reader) watch(ctx context.Context) {
	for rest(ctx, watchEvery); ctx.Err() == nil; rest(ctx, watchEvery) {
		var topic sdk.Topic
		if err := r.pulse.trouble(); err != nil {
			topic = sdk.Topic{Name: cmp.Or(r.set.Topic, r.set.Path), Presence: sdk.TopicPending, Reason: err.Error()}
		}
		r.notify(unreachable, topic)
	}
}
