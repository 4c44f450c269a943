package sample

import (
	"context"
	"math"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

// Visitor sees one record at a time, and must not keep it. An error ends the scan.
type Visitor func(sdk.Stream, *frame.Record) error

// Scan visits every stream up to its present end, and returns notes on what it left
// out. Like FromSource, it never commits.
func Scan(ctx context.Context, source sdk.Source, o SourceOptions, visit Visitor) ([]string, error) {
	o.Records = math.MaxInt
	in := &inbox{options: o, visit: visit, moved: make(chan struct{}, 1)}
	err := in.read(ctx, source)
	return in.sample().Notes, err
}

func (in *inbox) take(f frame.View, span sdk.Span) {
	r := in.run(span.Run)
	if in.visit == nil {
		r.take(f, span)
		return
	}
	var record frame.Record
	for i := 0; i < f.NumRecords() && !r.done() && in.err == nil; i++ {
		if p := f.Position(i); p >= span.From && p < span.Next && f.Stream(f.StreamIndex(i)) == span.Stream {
			f.Record(i, &record)
			in.err = in.visit(span.Stream, &record)
		}
	}
	r.next = span.Next
}
