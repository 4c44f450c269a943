package sinkkit

import (
	"fmt"
	"slices"
	"testing"

	"github.com/twg-io/twg/sdk"
	"github.com/twg-io/twg/sdk/frame"
)

func TestFramerCutsAtLimitsAndHoles(t *testing.T) {
	var got string
	f := NewFramer(streamX, sdk.Limits{FrameRecords: 3, FrameBytes: 8 << 10}, func(b *sdk.Batch) error {
		got += fmt.Sprintf("%d in [%d,%d) ", b.NumRows(), b.Spans[0].From, b.Spans[0].Next)
		_, err := Split(sdk.Session{}, b)
		return err
	})
	read := func(from, next int64, sizes ...int) {
		must(t, f.Begin(from))
		for i, n := range sizes {
			must(t, f.Add(&frame.Record{Position: from + int64(i), Headers: []frame.Header{{Value: make([]byte, n)}}}, make([]byte, 16)))
		}
		f.End(next)
	}
	read(2, 5, 1, 1)
	read(5, 12, 1, 1, 9<<10, 1)
	read(20, 30)
	must(t, f.Flush())
	if want := "3 in [2,6) 1 in [6,7) 1 in [7,8) 1 in [8,12) 0 in [20,30) "; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	if want := []sdk.Span{{Stream: streamX, From: 2, Next: 12}, {Stream: streamX, From: 20, Next: 30}}; !slices.Equal(f.Given(), want) {
		t.Errorf("given %v", f.Given())
	}
}

func TestFramerGoesOnWithAnotherStream(t *testing.T) {
	var got []sdk.Span
	f := NewFramer(streamX, sdk.DefaultLimits, func(b *sdk.Batch) error {
		got = append(got, b.Spans...)
		_, err := Split(sdk.Session{}, b)
		return err
	})
	other := sdk.Stream{Topic: "other"}
	want := []sdk.Span{{Stream: streamX, Next: 1}, {Stream: other, From: 1, Next: 2}, {Stream: streamX, From: 1, Next: 2}}
	for _, s := range want {
		must(t, f.Switch(s.Stream))
		must(t, f.Begin(s.From))
		must(t, f.Add(&frame.Record{Position: s.From}, make([]byte, 16)))
	}
	if must(t, f.Flush()); !slices.Equal(got, want) || !slices.Equal(f.Given(), want) {
		t.Errorf("batches of %v, given %v", got, f.Given())
	}
}
