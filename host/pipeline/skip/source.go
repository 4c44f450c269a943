package skip

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/twg-io/twg/sdk"
)

// maxRecordBytes is what the source may hand over here, so that a record above
// max_record_bytes can be saved. It is close to what the transport carries.
const maxRecordBytes = 250 << 20

// narrowed shows the pipeline a source with one stream that ends at the record.
type narrowed struct {
	sdk.Source
	req      Request
	pipeline string
	// past: no store can note a void, so the record's positions go through the sink
	// without the record, and the gate commits them.
	past bool
	// endless: a peer has yet to send the record again, so the stream's present end
	// means nothing.
	endless bool
	// singly: a cursor comes with the end of a batch, so one has to end with the record.
	singly bool
	moved  func()
	abort  func(error)

	mu     sync.Mutex
	stream *sdk.Stream
	ended  uint64 // the run that has reached the record
	found  *Record
}

func (n *narrowed) Open(ctx context.Context, ev sdk.Events) (sdk.Reader, error) {
	return n.Source.Open(ctx, events{ev, n})
}

// wants picks the stream.
func (n *narrowed) wants(s sdk.Stream) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	switch {
	case !n.req.matches(s):
		return false
	case n.stream != nil && *n.stream != s:
		n.abort(fmt.Errorf("both %s and %s match; choose one with --incarnation", n.stream, s))
		return false
	}
	n.stream = &s
	return true
}

type events struct {
	sdk.Events
	n *narrowed
}

func (e events) Limits() sdk.Limits {
	l := e.n.req.narrow(e.Events.Limits())
	l.MaxRecordBytes = max(l.MaxRecordBytes, maxRecordBytes)
	if e.n.singly {
		l.FrameRecords = 1
	}
	return l
}

func (e events) Assigned(ctx context.Context, as []sdk.Assignment) error {
	as = slices.DeleteFunc(slices.Clone(as), func(a sdk.Assignment) bool { return !e.n.wants(a.Stream) })
	if len(as) == 0 {
		return nil
	}
	e.n.moved()
	return e.Events.Assigned(ctx, as)
}

func (e events) Recall(ctx context.Context, suffixes []string) ([]sdk.Recalled, error) {
	return sdk.Recall(ctx, e.Events, suffixes)
}

func (e events) Withdrawn(streams []sdk.Stream) { sdk.Withdraw(e.Events, streams) }

// Topics are dropped: the run must not wait for other streams.
func (events) Topics([]sdk.Topic) {}

func (e events) Lag(ls []sdk.Lag) {
	if !e.n.endless {
		e.Events.Lag(ls)
	}
}

// Batch has one span, since one stream was started.
func (e events) Batch(ctx context.Context, b *sdk.Batch) error {
	e.n.moved()
	if len(b.Spans) == 0 || b.Spans[0].Next <= e.n.req.Position {
		return e.Events.Batch(ctx, b)
	}
	defer b.Release()
	last, err := e.n.lastBatch(b)
	if err != nil {
		e.n.abort(err)
	}
	if last == nil {
		return nil
	}
	defer e.Ended([]uint64{b.Spans[0].Run})
	if s := last.Spans[0]; s.From == s.Next {
		return nil
	}
	return e.Events.Batch(ctx, last)
}
