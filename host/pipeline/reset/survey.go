package reset

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/twg-io/twg/host/offsetstore"
	"github.com/twg-io/twg/sdk"
)

// Offer is a stream that the source could read now, and the positions it has.
type Offer struct {
	sdk.Assignment
	Earliest, Goal, Latest int64
}

// ErrNoStream says that the source has offered none of the wanted streams in time.
var ErrNoStream = errors.New("the source has offered no such stream")

const (
	// quiet is how long a source must announce nothing more to count as done.
	quiet     = time.Second
	closeTime = 5 * time.Second
	// maxRecordBytes lets a source find the end of a stream behind any record that
	// twg skip can pass.
	maxRecordBytes = 250 << 20
)

// Survey opens the source to learn about the wanted streams. It reads no record
// and commits nothing. Unless store is nil, the source can recall its streams.
func Survey(ctx context.Context, source sdk.Source, store sdk.OffsetStore, limits sdk.Limits, wanted func(sdk.Stream) bool, goal Goal) ([]Offer, error) {
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	limits.MaxRecordBytes, limits.CommitsNothing = max(limits.MaxRecordBytes, maxRecordBytes), true
	l := &listener{store: store, limits: limits, wanted: wanted, fail: fail, news: make(chan struct{}, 1), streams: map[sdk.Stream]sdk.Assignment{}}
	reader, err := source.Open(ctx, l)
	if err != nil {
		return nil, err
	}
	defer leave(ctx, reader)
	offers, err := l.await(ctx)
	if err != nil {
		return nil, err
	}
	return offers, measure(ctx, reader, offers, goal)
}

func leave(ctx context.Context, r sdk.Reader) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), closeTime)
	defer cancel()
	_ = r.Close(ctx) // nothing was read
}

// listener is the sdk.Events of a source that is never started.
type listener struct {
	store  sdk.OffsetStore
	limits sdk.Limits
	wanted func(sdk.Stream) bool
	fail   func(error)
	news   chan struct{}

	mu      sync.Mutex
	streams map[sdk.Stream]sdk.Assignment
}

func (l *listener) await(ctx context.Context) ([]Offer, error) {
	var settled <-chan time.Time
	for {
		select {
		case <-l.news:
			settled = time.After(quiet)
		case <-settled:
			return l.offers(), nil
		case <-ctx.Done():
			if settled == nil && ctx.Err() == context.DeadlineExceeded {
				return nil, ErrNoStream
			}
			return nil, context.Cause(ctx)
		}
	}
}

func (l *listener) offers() (all []Offer) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range l.streams {
		all = append(all, Offer{Assignment: a})
	}
	return all
}

func (l *listener) Assigned(_ context.Context, as []sdk.Assignment) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, a := range as {
		if l.wanted(a.Stream) {
			l.streams[a.Stream] = a
		}
	}
	if len(l.streams) > 0 && len(l.news) == 0 {
		l.news <- struct{}{}
	}
	return nil
}

func (l *listener) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	return offsetstore.Recall(ctx, l.store, suffixes)
}

func (*listener) WaitCredit(ctx context.Context) (int64, error) {
	<-ctx.Done()
	return 0, ctx.Err()
}

func (l *listener) Limits() sdk.Limits                                { return l.limits }
func (l *listener) Fail(err error)                                    { l.fail(err) }
func (*listener) Batch(_ context.Context, b *sdk.Batch) error         { b.Release(); return nil }
func (*listener) Revoking(context.Context, []uint64, time.Time) error { return nil }
func (*listener) Lost([]uint64)                                       {}
func (*listener) Gap(sdk.Gap)                                         {}
func (*listener) Lag([]sdk.Lag)                                       {}
func (*listener) Topics([]sdk.Topic)                                  {}
func (*listener) Ended([]uint64)                                      {}
