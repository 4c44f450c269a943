package trail

import (
	"context"
	"crypto/rand"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Appender writes entries that do not follow from raw. It numbers them in streams of its
// own, so a sink stores them once like any records. It serves one goroutine.
type Appender struct {
	trail       Trail
	to          *Link
	incarnation string
	next        map[string]int64 // by topic, which may choose the table
	drafts      map[string]*draft
	bytes       int // of drafts
}

// draft is a batch that is not sent yet.
type draft struct {
	span  sdk.Span
	rows  *rows
	frame frame.Builder
}

// entryBytes is about what an entry takes without its record.
const entryBytes = 256

// NewAppender returns an appender that has not touched the sink.
func (t Trail) NewAppender(to *Link) *Appender {
	return &Appender{trail: t, to: to, incarnation: rand.Text(), next: map[string]int64{}, drafts: map[string]*draft{}}
}

// Add copies an entry, which is durable after the next Flush at the latest.
func (a *Appender) Add(ctx context.Context, e Entry) error {
	d := a.draftFor(e.Stream.Topic)
	d.rows.add(int(d.span.Next-d.span.From), e)
	d.frame.Append(d.frame.Stream(d.span.Stream), &frame.Record{Position: d.span.Next})
	d.span.Next++
	a.next[e.Stream.Topic] = d.span.Next
	if a.bytes += entryBytes + len(e.Record.Key) + len(e.Record.Value); a.bytes < sdk.DefaultLimits.FrameBytes {
		return nil
	}
	return a.Flush(ctx)
}

func (a *Appender) draftFor(topic string) *draft {
	if a.drafts[topic] == nil {
		s := sdk.Stream{Cluster: "twg", Topic: topic, Incarnation: a.incarnation}
		a.drafts[topic] = &draft{span: sdk.Span{Stream: s, Run: 1, From: a.next[topic], Next: a.next[topic]}, rows: a.trail.newRows()}
	}
	return a.drafts[topic]
}

// Flush sends what was added. After an error that may or may not be stored.
func (a *Appender) Flush(ctx context.Context) error {
	defer clear(a.drafts)
	a.bytes = 0
	for _, d := range a.drafts {
		b, err := d.batch()
		if err == nil {
			err = a.to.send(ctx, b)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (d *draft) batch() (*sdk.Batch, error) {
	b := &sdk.Batch{Spans: []sdk.Span{d.span}, IDs: make([]byte, 16*(d.span.Next-d.span.From))}
	_, _ = rand.Read(b.IDs) // a record's own id would make its second entry look like a repeat
	encoded, err := d.frame.Encode(nil)
	if err == nil {
		b.Frame, err = frame.Open(encoded)
	}
	if err == nil {
		b.Typed, err = d.rows.finish()
		b.Typed.Whole = true
	}
	return b, err
}
