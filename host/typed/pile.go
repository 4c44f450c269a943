package typed

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// pile collects refused records for one batch.
type pile struct {
	records []sdk.RefusedRecord
	bytes   int
}

// add copies a record.
func (p *pile) add(from *sdk.RefusedRecord) (full bool) {
	r := from.Record
	r.Key, r.Value, r.Headers = p.clone(r.Key), p.clone(r.Value), slices.Clone(r.Headers)
	for i, h := range r.Headers {
		r.Headers[i].Value = p.clone(h.Value)
	}
	p.records = append(p.records, sdk.RefusedRecord{ID: from.ID, Stream: from.Stream, Record: r})
	return len(p.records) >= sdk.DefaultLimits.FrameRecords || p.bytes >= sdk.DefaultLimits.FrameBytes
}

func (p *pile) clone(b []byte) []byte {
	p.bytes += len(b)
	return bytes.Clone(b)
}

// keepOnly drops the records of all streams but those that failed.
func (p *pile) keepOnly(failed []sdk.Outcome) {
	p.bytes = 0 // nothing is added before the pile is empty
	p.records = slices.DeleteFunc(p.records, func(r sdk.RefusedRecord) bool {
		return !slices.ContainsFunc(failed, func(o sdk.Outcome) bool { return o.Stream == r.Stream })
	})
}

// batch has a span from the first to the last record of each stream.
func (p *pile) batch() (*sdk.Batch, error) {
	var fb frame.Builder
	slices.SortFunc(p.records, func(a, b sdk.RefusedRecord) int {
		return cmp.Or(cmp.Compare(fb.Stream(a.Stream), fb.Stream(b.Stream)), cmp.Compare(a.Record.Position, b.Record.Position))
	})
	b := &sdk.Batch{}
	for i, r := range p.records {
		if i == 0 || r.Stream != p.records[i-1].Stream {
			b.Spans = append(b.Spans, sdk.Span{Stream: r.Stream, From: r.Record.Position, Run: 1})
		}
		b.Spans[len(b.Spans)-1].Next, b.IDs = r.Record.Position+1, append(b.IDs, r.ID[:]...)
		fb.Append(fb.Stream(r.Stream), &r.Record)
	}
	encoded, err := fb.Encode(nil)
	if err == nil {
		b.Frame, err = frame.Open(encoded)
	}
	return b, err
}
