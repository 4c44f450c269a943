package source

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/twg-io/twg/internal/faultpoint"
	"github.com/twg-io/twg/plugins/file-source/content"
	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// rowOverhead is what a row takes in a frame besides its bytes, about.
const rowOverhead = 32

// frames turns records of one turn after the other into batches. One goroutine
// uses it.
type frames struct {
	r       *reader
	tn      *turn
	in      *content.Reader // what the records come from; nil: nothing is open
	sum     *content.Sum    // of all that was taken; nil: none is kept
	stamp   int64           // of the records, in milliseconds; 0: none
	stream  int
	builder frame.Builder
	span    sdk.Span
	bytes   int
	buffers *buffers
}

// begin takes a turn's records from now on.
func (w *frames) begin(tn *turn) {
	w.tn, w.in, w.sum = tn, nil, nil
	w.span = sdk.Span{Stream: tn.name, Run: tn.run, From: tn.from, Next: tn.from}
	w.clear()
}

// close closes what the records came from.
func (w *frames) close() {
	if w.in != nil {
		w.in.Close()
		w.in = nil
	}
}

func (w *frames) clear() {
	w.builder.Reset()
	w.stream, w.bytes = w.builder.Stream(w.span.Stream), 0
}

// next is how far records and what lies between them were taken.
func (w *frames) next() int64 { return w.span.Next }

// take takes the file's next bytes.
func (w *frames) take(b []byte) {
	w.span.Next += int64(len(b))
	if w.sum != nil {
		w.sum.Add(b)
	}
}

// skipTo takes what lies before the turn's first record.
func (w *frames) skipTo(ctx context.Context, position int64) error {
	if w.sum != nil {
		if err := w.in.Extend(ctx, w.sum, position); err != nil {
			return err
		}
	}
	w.span.Next = position
	return nil
}

// add takes a record with its bytes in the file. What leaves no room for it is
// sent first.
func (w *frames) add(ctx context.Context, rec *frame.Record, raw []byte) error {
	size := len(rec.Key) + len(rec.Value)
	for _, h := range rec.Headers {
		size += len(h.Name) + len(h.Value)
	}
	if size > w.r.limits.MaxRecordBytes {
		return w.tooLong()
	}
	rows := w.builder.NumRecords()
	if rows > 0 && (rows >= w.r.limits.FrameRecords || w.bytes+size+rowOverhead > w.r.limits.FrameBytes) {
		if err := w.flush(ctx); err != nil {
			return err
		}
	}
	rec.Position = w.span.Next
	if w.stamp > 0 {
		rec.TimestampMS, rec.TimestampKind = w.stamp, frame.TimestampCreate
	}
	w.builder.Append(w.stream, rec)
	w.bytes += size + rowOverhead
	w.take(raw)
	w.span.ExpandedBytes += int64(size)
	return nil
}

// flush sends what was taken, once there is credit.
func (w *frames) flush(ctx context.Context) error {
	if w.span.Next == w.span.From {
		return nil
	}
	return w.send(ctx)
}

// vouch sends only a cursor for an idle file that was resumed without one, as by a promoted
// secondary. Nobody could tell later that it was cut and filled again. It also stores a check of
// the whole file, which spares the next start that work.
func (w *frames) vouch(ctx context.Context) error {
	had := w.tn.witness
	checked := had.Stored && w.sum != nil && *w.sum != had.All
	if had.End > 0 && !checked || w.span.Next == 0 || w.r.limits.OnlyIncarnation != "" {
		return nil
	}
	return w.send(ctx)
}

func (w *frames) send(ctx context.Context) error {
	if w.span.Next >= sdk.MaxPosition {
		return sdk.Errorf(sdk.KindFatal, "read "+w.tn.path, "position %d passes 2^48, which a record id cannot hold", w.span.Next)
	}
	if _, err := w.r.events.WaitCredit(ctx); err != nil {
		return err
	}
	witness, err := w.witness()
	if err != nil {
		return err
	}
	b, err := w.encode()
	if err != nil {
		return err
	}
	b.Cursors = []sdk.Cursor{{Stream: w.span.Stream, Position: w.span.Next, Token: witness.Token()}}
	if !w.r.table.delivered(w.tn, w.span.Next, witness) {
		b.Release()
		return errRunOver
	}
	faultpoint.Hit("send")
	w.span = sdk.Span{Stream: w.span.Stream, Run: w.span.Run, From: w.span.Next, Next: w.span.Next}
	w.clear()
	return w.r.events.Batch(ctx, b)
}

// witness stands for all that was taken, unless the file was cut meanwhile: then
// some of that may be of the new content.
func (w *frames) witness() (content.Witness, error) {
	witness, err := w.in.Witness(w.span.Next)
	if err != nil {
		return witness, notReadable(w.tn.path, w.span.From, err)
	}
	if w.in.Rewritten() {
		return witness, errReplaced
	}
	if w.sum != nil && w.sum.Len == witness.End {
		witness.All = *w.sum
	}
	return w.sealed(witness), nil
}

// sealed spares later starts the expanding of an archive. If that added nothing,
// the witness stays the log's, which fits the same lines in any other compression.
func (w *frames) sealed(witness content.Witness) content.Witness {
	if !w.tn.archived {
		return witness
	}
	if w.span.Next == w.span.From && w.tn.witness.End > 0 {
		witness = w.tn.witness
	}
	witness.All, witness.Seal = content.Sum{}, w.in.Seal(w.span.Next)
	return witness
}

// tooLong is the error for the next record.
func (w *frames) tooLong() error {
	return sdk.Errorf(sdk.KindFatal, "read "+w.tn.path, "at position %d: %w = %d. "+
		"Nothing at or after it was delivered. Raise max_record_bytes, or save the record to a file and go on without it: "+
		"twg skip --stream=%s --position=%[1]d --incarnation=%[5]s PIPELINE_FILE",
		w.next(), errTooLong, w.r.limits.MaxRecordBytes, sdk.ShellQuote(w.tn.name.Topic+"/0"), w.tn.name.Incarnation)
}

// encode makes a batch with memory of its own.
func (w *frames) encode() (*sdk.Batch, error) {
	buf, err := w.builder.Encode(w.buffers.get())
	if err != nil {
		return nil, sdk.Errorf(sdk.KindFatal, "build frame", "from position %d of %s: %w", w.span.From, w.tn.path, err)
	}
	view, err := frame.Open(buf)
	if err != nil {
		return nil, fmt.Errorf("open the frame that was built: %w", err)
	}
	return &sdk.Batch{Frame: view, Spans: []sdk.Span{w.span}, Free: func() { w.buffers.put(buf) }}, nil
}

// buffers keeps frames' memory for the next frames. Batches give it back from
// any goroutine.
type buffers struct {
	mu   sync.Mutex
	free [][]byte
}

const (
	maxFree      = 8
	maxFreeBytes = 4 << 20 // a buffer for a larger frame is not kept
)

func (b *buffers) get() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if n := len(b.free); n > 0 {
		buf := b.free[n-1]
		b.free = slices.Delete(b.free, n-1, n)
		return buf
	}
	return nil
}

func (b *buffers) put(buf []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.free) < maxFree && cap(buf) <= maxFreeBytes {
		b.free = append(b.free, buf[:0])
	}
}
