package typed

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twg-io/twg/sdk"
)

const (
	// patience is how long all streams wait for the schema of one.
	patience = 2 * time.Second
	// fetchEvery is the pause between attempts to get a schema.
	fetchEvery = 2 * time.Second

	waitsForSchema = "waiting for a schema: "
)

// Fetch is the wait of a stream for a schema. As an error it gives the latest reason.
type Fetch struct {
	Stream sdk.Stream
	Since  time.Time

	why     atomic.Pointer[error]
	overdue atomic.Bool // the other streams go on without this one
	cancel  context.CancelFunc
	done    chan struct{}
}

func (f *Fetch) Error() string { return waitsForSchema + (*f.why.Load()).Error() }

// Done is closed when the stream may go on.
func (f *Fetch) Done() <-chan struct{} { return f.done }

// fetches has one goroutine for each stream that waits. They outlive sessions.
type fetches struct {
	contracts Contracts
	wg        sync.WaitGroup

	mu       sync.Mutex
	byStream map[sdk.Stream]*Fetch
}

// Waiting returns what keeps a stream from being written, or nil.
func (t *Tables) Waiting(s sdk.Stream) *Fetch {
	if t == nil {
		return nil
	}
	t.fetches.mu.Lock()
	defer t.fetches.mu.Unlock()
	if f := t.fetches.byStream[s]; f != nil && f.overdue.Load() {
		return f
	}
	return nil
}

// Blocked reports whether a stream is Waiting.
func (t *Tables) Blocked(s sdk.Stream) bool { return t.Waiting(s) != nil }

// LongestWait returns the oldest fetch that is under way, or nil.
func (t *Tables) LongestWait() *Fetch {
	if t == nil {
		return nil
	}
	return t.fetches.oldest()
}

func (fs *fetches) oldest() (first *Fetch) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	for _, f := range fs.byStream {
		if first == nil || f.Since.Before(first.Since) {
			first = f
		}
	}
	return first
}

// await returns when the schema is there or the stream is Waiting. Streams that
// run into the same outage share most of the patience.
func (fs *fetches) await(ctx context.Context, s sdk.Stream, pending error) {
	wait := patience
	if first := fs.oldest(); first != nil {
		wait = max(patience-time.Since(first.Since), patience/50)
	}
	f := fs.begin(ctx, s, pending)
	select {
	case <-f.done:
	case <-ctx.Done():
	case <-time.After(wait):
		f.overdue.Store(true)
	}
}

func (fs *fetches) begin(ctx context.Context, s sdk.Stream, pending error) *Fetch {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	if f := fs.byStream[s]; f != nil {
		return f
	}
	f := &Fetch{Stream: s, Since: time.Now(), done: make(chan struct{})}
	f.why.Store(&pending)
	ctx, f.cancel = context.WithCancel(context.WithoutCancel(ctx))
	fs.byStream[s] = f
	fs.wg.Go(func() { fs.run(ctx, f, pending) })
	return f
}

func (fs *fetches) run(ctx context.Context, f *Fetch, pending error) {
	defer fs.end(f)
	for ctx.Err() == nil {
		err := fs.contracts.Fetch(ctx, pending)
		if err == nil {
			return
		}
		f.why.Store(&err)
		select {
		case <-time.After(fetchEvery):
		case <-ctx.Done():
		}
	}
}

func (fs *fetches) end(f *Fetch) {
	fs.mu.Lock()
	defer fs.mu.Unlock()
	delete(fs.byStream, f.Stream)
	f.cancel()
	close(f.done)
}

func (fs *fetches) close() {
	fs.mu.Lock()
	for _, f := range fs.byStream {
		f.cancel()
	}
	fs.mu.Unlock()
	fs.wg.Wait()
}
